package io.ec2cluster.internal.agent.failover;

import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.Time;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.agent.monitor.MemberSampler;
import io.ec2cluster.internal.agent.monitor.SampleMaxAges;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.os.text.Durations;
import io.ec2cluster.internal.os.text.Nonces;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.candidates.TakeoverEligibility;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.primary.failover.ObserveModeProtocol;
import io.ec2cluster.internal.primary.failover.TableHeartbeatStore;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.primary.steps.ServerStatus;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;
import java.util.Optional;

/** {@code failover: observe}: says when this node would take over, and does nothing. */
public final class ObserveModeLoop {
  private static final String HEARTBEAT = "heartbeat lease";

  private final ManagedEngine engine;
  private final Samples samples;
  private final SampleMaxAges maxAges;
  private final Time time;
  private final AgentLog log;
  private final MemberSampler candidates;
  private Optional<Observation> observation = Optional.empty();

  /** The write of the heartbeat lease that was judged last, and when it is checked again. */
  private Optional<Heartbeat> evaluated = Optional.empty();

  private long again;
  private boolean reported;

  public ObserveModeLoop(
      ManagedEngine engine,
      Samples samples,
      SampleMaxAges maxAges,
      MemberSampler candidates,
      AgentLog log) {
    this.engine = engine;
    this.samples = samples;
    this.maxAges = maxAges;
    this.candidates = candidates;
    this.time = engine.context().time();
    this.log = log;
  }

  private record Observation(TableHeartbeatStore lease, ObserveModeProtocol observer) {}

  /** On the primary one heartbeat, on a replica one read of the heartbeat lease. */
  public void round() {
    Observation now = observation.orElseGet(this::begin);
    observation = Optional.of(now);
    if (samples.isPrimaryWithin(maxAges.probe(), time.nanos())) {
      now.observer().lead(candidates.fit().keySet());
    } else if (isReplica()) {
      evaluate(now.observer().follow());
    }
    now.lease()
        .problem()
        .ifPresentOrElse(
            why ->
                log.warn(
                    HEARTBEAT,
                    "a request to the coordination table has failed (no replica would "
                        + "take over because of this): "
                        + why),
            () -> log.clearWarning(HEARTBEAT));
  }

  /** Called when the agent exits while the server goes on. */
  public void end() {
    observation.ifPresent(now -> now.observer().onAgentExit());
  }

  private Observation begin() {
    OperationContext context = engine.context();
    TableHeartbeatStore lease = TableHeartbeatStore.of(context);
    ObserveModeProtocol observer =
        new ObserveModeProtocol(
            samples.self(),
            context.settings().failoverAfter(),
            lease,
            time::nanos,
            time::now,
            () -> Nonces.fresh(context.random()));
    return new Observation(lease, observer);
  }

  private boolean isReplica() {
    Optional<ServerStatus> status = samples.statusWithin(maxAges.probe(), time.nanos());
    return status.isPresent() && status.get().runsAs(Role.REPLICA);
  }

  private void evaluate(Optional<Heartbeat> free) {
    if (free.isEmpty()) {
      evaluated = Optional.empty();
      return;
    }
    boolean same = evaluated.isPresent() && free.get().isSameWrite(evaluated.get());
    if (same && (reported || time.nanos() - again < 0)) {
      return;
    }
    evaluated = free;
    again = time.nanos() + free.get().ttl().toNanos();
    reported = report(free.get());
  }

  /**
   * Logs who would take over, and returns whether anything was logged. An owner that does not hold
   * the heartbeat lease yet is passed over: it was promoted by hand, and takes it within seconds.
   */
  private boolean report(Heartbeat free) {
    OperationContext context = engine.context();
    Optional<RoleRecord> record =
        RoleSteps.readRecord(context)
            .filter(found -> RolePhase.isPublished(found) && !samples.isPublished(found))
            .filter(found -> free.holder().isEmpty() || free.isHeldBy(found.owner().instanceId()));
    record.ifPresent(found -> log.warn(message(context, found, free.ttl())));
    return record.isPresent();
  }

  private String message(OperationContext context, RoleRecord record, Duration silent) {
    String why =
        "%s, the published primary of %s, has sent no heartbeat for %s"
            .formatted(record.owner(), engine.id(), Durations.text(silent));
    return first(context, record)
        .filter(id -> !id.equals(samples.self()))
        .map(id -> "would let %s take over now, which goes first: %s".formatted(id, why))
        .orElseGet(() -> "would take over now: " + why);
  }

  private Optional<String> first(OperationContext context, RoleRecord record) {
    try {
      return TakeoverEligibility.of(context, engine.engine().node(context), record).first();
    } catch (Ec2ClusterException notCompared) {
      return Optional.empty();
    }
  }
}
