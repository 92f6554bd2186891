package io.ec2cluster.postgres.internal.standby;

import com.google.common.collect.Comparators;
import io.ec2cluster.RefusedException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.postgres.StandbyDetachOptions;
import io.ec2cluster.postgres.internal.backup.RestoredCopyIsolation;
import io.ec2cluster.postgres.internal.format.Lsn;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.StandbySignal;
import io.ec2cluster.postgres.internal.steps.Departure;
import io.ec2cluster.postgres.internal.steps.StandbySource;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/**
 * The plan of {@code standby detach}: cut off → promote → switch off what reaches other systems →
 * {@code init} → backup. The source is neither asked nor changed.
 */
final class StandbyDetachment {
  /** No subscription and no job runs before the copy has switched them off. */
  private static final String HOLD =
      """
      SELECT format('ALTER SYSTEM SET %I = 0', name) FROM pg_settings
      WHERE name IN ('max_logical_replication_workers', 'cron.launch_active_jobs') \\gexec
      """;

  private final Server server;
  private final StandbyEnd end;
  private final boolean force;

  StandbyDetachment(RoleEngine engine, Server server, StandbyDetachOptions options) {
    this.server = server;
    this.end = new StandbyEnd(engine, server);
    this.force = options.force();
  }

  Plan plan() throws InterruptedException {
    Optional<StandbySignal> signal = StandbySignal.find(server);
    Optional<Departure> begun = Departure.find(server);
    boolean resumes = begun.equals(Optional.of(Departure.DETACHING));
    if (begun.isPresent() && !resumes && !(force && begun.get() == Departure.UNMARKED)) {
      throw new RefusedException(begun.get().unfinished());
    }
    if (signal.isEmpty() && !resumes) {
      return force ? unmarking() : StandbyOperations.noStandby(server);
    }
    Plan.Builder plan = Plan.builder();
    if (server.data().control().inRecovery() || signal.isPresent()) {
      var _ = end.chooseTimeline(0, 1);
    }
    if (signal.isPresent()) {
      boolean delayed = !StandbySource.of(server, signal.get()).settings().delay().isZero();
      plan.step(
          Step.named("stop following")
              .description(
                  "Keep the data as it is now, and take no more from " + signal.get().from())
              .action(step -> {
                if (!resumes) {
                  cutOff(delayed, step);
                }
                end.init();
              }));
    }
    return plan.steps(end.promoting())
        .step(
            Step.named("isolate the copy")
                .description(
                    "Switch off subscriptions, foreign tables and jobs, and restart the server")
                .action(step -> {
                  RestoredCopyIsolation.apply(server, step);
                  var _ = server.sql().rows(HOLD.replace("SET %I = 0", "RESET %I"));
                  end.stop(step);
                }))
        .steps(
            end.finishing(
                () -> Departure.end(server),
                "It is a copy of its own, and postgres.standby can be removed"))
        .build();
  }

  private void cutOff(boolean delayed, StepContext step) throws InterruptedException {
    if (Replay.ask(server).isEmpty()) {
      end.init();
    }
    Lsn shown = Replay.ask(server).map(Replay::position).orElse(new Lsn(0));
    long size =
        Long.parseLong(
            server
                .sql()
                .rows("SELECT bytes_per_wal_segment FROM pg_control_init();")
                .getFirst()
                .getFirst());
    var _ = server.sql().rows(HOLD);
    end.cutOff(step);
    if (delayed) {
      cutLog(Comparators.max(shown, server.data().control().minimumRecovery()), size);
    }
    StandbyRewind.end(server);
    Departure.DETACHING.note(server);
  }

  /** A promotion would apply the WAL that the delay holds back, and with it the mistake to undo. */
  private void cutLog(Lsn end, long size) throws InterruptedException {
    long perFolder = (1L << Integer.SIZE) / size;
    long last = end.position() / size;
    String kept = "%08X%08X".formatted(last / perFolder, last % perFolder);
    for (String name : Replay.segments(server)) {
      Path file = server.data().path().resolve("pg_wal").resolve(name);
      int order = name.substring(8).compareTo(kept);
      if (order > 0) {
        OwnedFiles.deleteTree(file);
      } else if (order == 0) {
        server
            .files()
            .rewrite(
                file,
                Arrays.copyOf(
                    Arrays.copyOf(OwnedFiles.readBytes(file), (int) (end.position() % size)),
                    (int) size));
      }
    }
  }

  private Plan unmarking() {
    server
        .context()
        .conclude(() ->
            Optional.of(
                "this cluster is independent now. If it is stopped, 'ec2cluster init' starts it"));
    return Plan.builder()
        .step(
            Step.named("remove this cluster's own mark")
                .description(
                    "Let this cluster take writes, whether or not a standby has replaced it")
                .action(step -> {
                  new MarkWatch(server).remove();
                  Departure.end(server);
                }))
        .build();
  }
}
