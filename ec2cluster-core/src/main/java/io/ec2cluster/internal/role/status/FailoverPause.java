package io.ec2cluster.internal.role.status;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.failover.Heartbeat;
import io.ec2cluster.internal.failover.TableHeartbeatStore;
import io.ec2cluster.internal.util.Nonces;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Step;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The operations {@code failover pause} and {@code failover resume}. They write into the heartbeat
 * lease, whose holder keeps it in all its next heartbeats.
 */
public final class FailoverPause {
  /** Means that a person has to end the pause. */
  static final Instant ENDLESS = Instant.parse("9999-12-31T00:00:00Z");

  /** The holder writes every two seconds, so a few conflicts are normal. */
  private static final int ATTEMPTS = 10;

  private final OperationContext context;
  private final TableHeartbeatStore heartbeats;

  public FailoverPause(OperationContext context) {
    this.context = context;
    this.heartbeats = TableHeartbeatStore.retrying(context);
  }

  /** Names no candidates for some time, or until somebody ends the pause. */
  public Plan pause(Optional<Duration> length) {
    Instant until = length.map(time -> context.time().now().plus(time)).orElse(ENDLESS);
    context.conclude(
        () -> Optional.of("no replica takes over automatically " + FailoverQuery.until(until)));
    return plan("pause failover", "Name no candidate in the heartbeat lease", Optional.of(until));
  }

  /** Lets the holder name candidates again. */
  public Plan resume() {
    context.conclude(
        () ->
            Optional.of("replicas can take over again within seconds: see 'ec2cluster failover'"));
    return plan("resume failover", "End the pause in the heartbeat lease", Optional.empty());
  }

  private Plan plan(String name, String description, Optional<Instant> until) {
    if (read().holder().isEmpty()) {
      throw new RefusedException(
          "no agent holds the heartbeat lease, so nobody would take over anyway: 'ec2cluster agent' on the primary takes it, with 'failover' in its configuration");
    }
    return Plan.builder()
        .step(Step.named(name).description(description).action(step -> write(until)))
        .build();
  }

  private void write(Optional<Instant> until) {
    for (int i = 0; i < ATTEMPTS; i++) {
      Heartbeat seen = read();
      Heartbeat next = seen.paused(until, Nonces.fresh(context.random()));
      Optional<Heartbeat> stored = heartbeats.replace(seen, next).join();
      if (next.isStoredAs(stored)) {
        return;
      }
      if (stored.isEmpty()) {
        break;
      }
    }
    throw new EnvironmentException(
        "the heartbeat lease could not be written: "
            + heartbeats.problem().orElse("its holder wrote at the same time")
            + ". Run the command again");
  }

  private Heartbeat read() {
    return heartbeats
        .read()
        .join()
        .orElseThrow(() -> new EnvironmentException(heartbeats.problem().orElse("no answer")));
  }
}
