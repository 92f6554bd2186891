package io.ec2cluster.internal.agent.failover;

import io.ec2cluster.Time;
import io.ec2cluster.internal.agent.common.Health;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.os.text.RefusedLogin;
import io.ec2cluster.internal.primary.failover.CandidateFacts;
import io.ec2cluster.internal.primary.failover.FailoverNode;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.primary.failover.Waiver;
import io.ec2cluster.internal.primary.steps.DataEpoch;
import io.ec2cluster.internal.primary.steps.StopNote;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** What this agent answers the other agents about failover. Thread-safe. */
public final class PeerAnswers {
  private final ManagedEngine engine;
  private final Samples samples;
  private final RecentHeartbeats seen;
  private final FailoverNode node;
  private final Duration ttl;
  private final Time time;
  private final StopNote plannedStop;

  PeerAnswers(ManagedEngine engine, Samples samples, RecentHeartbeats seen, FailoverNode node) {
    OperationContext context = engine.context();
    this.engine = engine;
    this.samples = samples;
    this.seen = seen;
    this.node = node;
    this.ttl = context.settings().failoverAfter();
    this.time = context.time();
    this.plannedStop = new StopNote(context);
  }

  /** Whether this agent would notice a dead primary, and may then take its place. */
  public Health reachability() {
    long now = time.nanos();
    Optional<Long> answered = seen.answered();
    if (answered.isEmpty() || now - answered.get() >= ttl.toNanos()) {
      return Health.no(
          "cannot read the heartbeat lease: " + seen.problem().orElse("no answer yet"));
    }
    if (!seen.holdsRole()) {
      return Health.no(
          "cannot take over until 'ec2cluster lease move --to table' has moved the role record");
    }
    Optional<String> missing = samples.missingSoftware();
    if (missing.isPresent()) {
      return Health.no("cannot take over: " + missing.get());
    }
    if (missesRestore()) {
      return Health.no("cannot take over: its data is from before the restore");
    }
    Optional<Heartbeat> last = seen.last();
    boolean beats =
        last.isPresent()
            && last.get().version() > 0
            && now - seen.changed() < ttl.multipliedBy(2).toNanos();
    return beats || samples.isPublished()
        ? Health.yes(
            "watches the heartbeat lease" + refusal().map(", but its server "::concat).orElse(""))
        : Health.no(silence(last));
  }

  private String silence(Optional<Heartbeat> last) {
    return last.filter(stored -> stored.version() > 0 && !stored.names(samples.self())).isPresent()
        ? "sees no heartbeats any more, and the last one does not name this node: the primary or its agent is down, and may have had writes that this replica lacks"
        : "sees no heartbeats: expected an agent on the primary, and the same coordination.table on every node";
  }

  /** Such a replica may stream from the restored primary until its agent replaces the data. */
  private boolean missesRestore() {
    return samples
        .record()
        .filter(record -> !record.isOwnedBy(samples.self()))
        .filter(new DataEpoch(engine.context())::isOutdatedBy)
        .isPresent();
  }

  /**
   * Answers a primary that cannot reach the store of the heartbeat lease.
   *
   * @param nonces by which the primary shows that it knows the lease
   * @return whether this node promises to take nothing for {@code failover-after}
   */
  public boolean promise(List<String> nonces) {
    Optional<Heartbeat> known = seen.find(nonces);
    return known.isPresent() && node.promise(known.get().ttl());
  }

  /** The same for a waiver, which is the first of the words. */
  public boolean waive(List<String> words) {
    return seen.find(words)
        .flatMap(any -> Waiver.parse(words.get(0)))
        .map(node::waive)
        .orElse(false);
  }

  /** Whether another candidate may take the lease with this nonce. */
  public boolean approvesTakeover(List<String> nonces) {
    return seen.find(nonces).map(node::approvesTakeover).orElse(false);
  }

  public CandidateFacts facts() {
    return new CandidateFacts(
        samples.cluster(),
        samples.self(),
        engine.context().cloud().metadata().availabilityZone(),
        plannedStop.exists());
  }

  /** How the server refuses the local login, which a promotion needs. */
  private Optional<String> refusal() {
    return samples
        .seen()
        .map(sample -> sample.status().probe().description())
        .filter(RefusedLogin::isIn);
  }
}
