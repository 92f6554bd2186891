package io.ec2cluster.postgres.internal.steps;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.postgres.internal.format.PostmasterPidFile;
import io.ec2cluster.postgres.internal.server.LocalSql;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.ServerState;
import io.ec2cluster.spi.Reply;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.Optional;

/**
 * Polls a server that is to become the primary. A recovery may take long, but a server that refuses
 * us would go on doing so, while the wait holds the role and the node's lock.
 */
final class PromotionLoginRefusals {
  /** One refusal may only mean that somebody has ended the session. */
  private static final int MOST_REFUSALS = 3;

  /** A full server admits us as soon as a client leaves. */
  private static final Duration WHILE_FULL = Duration.ofSeconds(10);

  private final Server server;
  private final StepContext step;
  private long notRefusedAt;
  private int refusals;

  PromotionLoginRefusals(Server server, StepContext step) {
    this.server = server;
    this.step = step;
    this.notRefusedAt = step.time().nanos();
  }

  /** Empty while the server gives no answer. Fails once it has refused for too long. */
  Optional<ServerState> state() throws InterruptedException {
    Reply<ServerState> reply = ServerState.reply(server);
    if (!(reply instanceof Reply.Refusal<ServerState> refusal)
        || LocalSql.isStartingOrStopping(refusal.why())
        || server.processes().postmaster().filter(PostmasterPidFile::isUp).isEmpty()) {
      notRefusedAt = step.time().nanos();
      refusals = 0;
    } else if (++refusals >= MOST_REFUSALS && !mayGetRoom(refusal.why())) {
      throw new EnvironmentException(
          "the server of %s has refused the questions of user '%s': %s. Remove the cause and run this again, or promote another replica"
              .formatted(server.data().path(), server.layout().user(), refusal.why()));
    }
    return reply.answer();
  }

  private boolean mayGetRoom(String why) {
    return why.contains("too many clients")
        && step.time().nanos() - notRefusedAt < WHILE_FULL.toNanos();
  }

  boolean hasLeftRecovery() throws InterruptedException {
    return state().filter(state -> !state.inRecovery()).isPresent();
  }
}
