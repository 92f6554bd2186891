package io.ec2cluster.internal.health.status;

import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.os.text.Nonces;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.primary.failover.TableHeartbeatStore;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.role.OwnerLife;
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

  private static final Duration TIMEOUT = Duration.ofSeconds(4);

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
    Plan plan = plan("resume failover", "End the pause in the heartbeat lease", Optional.empty());
    String outlook = outlook(read());
    context.conclude(() -> Optional.of(outlook));
    return plan;
  }

  private String outlook(Heartbeat heartbeat) {
    String primary = heartbeat.holder().orElse("");
    OwnerLife life = OwnerLife.NOT_PROVEN;
    boolean armed = false;
    try {
      Optional<RoleRecord> record =
          RoleSteps.roleStore(context, TIMEOUT)
              .view()
              .record()
              .filter(found -> found.isOwnedBy(primary));
      armed = record.isPresent() && RolePhase.isArmedBy(record.get(), heartbeat.token());
      life = record.map(context.cloud().liveness()::lifeOf).orElse(life);
    } catch (Ec2ClusterException unknown) {
      // The pause ends all the same, and the answer covers a living and a dead primary.
    }
    if (life == OwnerLife.NOT_PROVEN) {
      return "replicas can take over again once the primary %s has sent its next heartbeat: see 'ec2cluster failover'. If it has died during the pause, start it again or run 'ec2cluster promote' on the most advanced replica"
          .formatted(primary);
    }
    return armed && (heartbeat.isAbandoned(life) || !heartbeat.candidates().isEmpty())
        ? "the primary %s is down: unless it comes back, a replica that has its data takes over in about %d s. If none does, see 'ec2cluster promote --dry-run'"
            .formatted(primary, heartbeat.ttl().toSeconds())
        : "the primary %s is down and may have writes that the replicas lack, so none takes over by itself: start it again, or run 'ec2cluster promote' on the most advanced replica"
            .formatted(primary);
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
      if (until.isEmpty() && !seen.isPaused(context.time().now())) {
        // A write would remove the candidates, which a primary that has just died cannot name
        // again.
        return;
      }
      Heartbeat next = seen.paused(until, Nonces.fresh(context.random()));
      Optional<Heartbeat> stored = heartbeats.replace(seen, next);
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
        .orElseThrow(() -> new EnvironmentException(heartbeats.problem().orElse("no answer")));
  }
}
