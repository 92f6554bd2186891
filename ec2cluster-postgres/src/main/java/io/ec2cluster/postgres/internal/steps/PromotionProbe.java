package io.ec2cluster.postgres.internal.steps;

import io.ec2cluster.EnvironmentException;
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
final class PromotionProbe {
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private final Server server;
  private final StepContext step;
  private long notRefusedAt;

  PromotionProbe(Server server, StepContext step) {
    this.server = server;
    this.step = step;
    this.notRefusedAt = step.time().nanos();
  }

  /** Empty while the server gives no answer. Fails once it has refused for too long. */
  Optional<ServerState> state() throws InterruptedException {
    Reply<ServerState> reply = ServerState.reply(server);
    if (!(reply instanceof Reply.Refusal<ServerState> refusal)
        || LocalSql.isStartingOrStopping(refusal.why())) {
      notRefusedAt = step.time().nanos();
    } else if (step.time().nanos() - notRefusedAt > PATIENCE.toNanos()) {
      throw new EnvironmentException(
          "the server of %s has refused the questions of user '%s' for %d s: %s. Remove the cause and run this again, or promote another replica"
              .formatted(
                  server.data().path(),
                  server.layout().user(),
                  PATIENCE.toSeconds(),
                  refusal.why()));
    }
    return reply.answer();
  }

  boolean hasLeftRecovery() throws InterruptedException {
    return state().filter(state -> !state.inRecovery()).isPresent();
  }
}
