package io.ec2cluster.postgres.internal.steps;

import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Ends a standby's stream by giving it a slot that no primary has. With an empty primary_conninfo
 * it could not show, after a restart, that it has replayed all of its log.
 */
public final class StopStreaming {
  private static final String NO_SLOT = "ec2cluster_waits_for_a_takeover";

  /**
   * A reload only marks the receiver for a restart (source, {@code StartupRereadConfig}). The
   * startup process acts on that when it next waits for more log ({@code
   * WaitForWALToBecomeAvailable}), which a long replay or a query can put off. The receiver that it
   * starts then has the new settings.
   */
  private static final String END_RECEIVER =
      "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE backend_type = 'walreceiver';";

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final Server server;

  public StopStreaming(Server server) {
    this.server = server;
  }

  public Step step() {
    return Step.named("stop streaming")
        .description("Confirm no more commits of the old primary")
        .action(this::stop);
  }

  private void stop(StepContext step) throws InterruptedException {
    if (SwitchToPrimaryName.reloads(server)) {
      server.config().set("primary_slot_name", NO_SLOT, Role.REPLICA, server.settings().manage());
      server.control().reload();
      await(step, "current_setting('primary_slot_name') = '" + NO_SLOT + "'");
    }
    server.sql().execute(END_RECEIVER);
    await(step, "NOT EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming')");
  }

  private void await(StepContext step, String condition) throws InterruptedException {
    step.await(
        "the replica to stop streaming",
        TIMEOUT,
        () ->
            Interruptible.ask(() -> server.sql().probe("SELECT " + condition + ";"))
                .answer()
                .equals(Optional.of(List.of(List.of("t")))));
  }
}
