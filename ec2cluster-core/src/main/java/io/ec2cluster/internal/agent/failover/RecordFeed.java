package io.ec2cluster.internal.agent.failover;

import io.ec2cluster.Time;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.agent.rules.NodeSnapshot;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.failover.FailoverNode;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.store.record.RoleRecord;
import java.time.Duration;
import java.util.Optional;

/**
 * Passes the sampler's readings of the role record to the protocol, and asks for new ones. For use
 * by one thread.
 */
final class RecordFeed {
  /** How long a new primary may take to publish itself, while the others watch for it. */
  private static final Duration SUCCESSION = Duration.ofSeconds(15);

  /** How old a reading of the role record must be to count, after a write whose answer was late. */
  private static final Duration SETTLE_TIME = Duration.ofSeconds(5);

  private final Samples samples;
  private final RoleRecordClient record;
  private final FailoverNode node;
  private final Time time;

  /** The heartbeat lease's last grant, and when this node first saw it. */
  private long token;

  private long granted;

  /** The last write of the role record after which a reading was asked for. */
  private long reread;

  RecordFeed(Samples samples, RoleRecordClient record, FailoverNode node, Time time) {
    this.samples = samples;
    this.record = record;
    this.node = node;
    this.time = time;
  }

  /**
   * Lets this node follow a new primary at once: the heartbeat lease, which is read more often than
   * the role record, shows that there is one.
   */
  void checkForNewPrimary(Heartbeat last) {
    if (last.token() != token) {
      token = last.token();
      granted = time.nanos();
    }
    Optional<RoleRecord> read = samples.record();
    boolean known =
        read.isPresent()
            && RolePhase.isPublished(read.get())
            && RolePhase.isArmedBy(read.get(), token);
    if (!known && time.nanos() - granted < SUCCESSION.toNanos()) {
      samples.wantReading();
    }
  }

  /**
   * Passes a reading to the protocol. A reading that began too soon after this node's write may be
   * outdated, so it is dropped, and repeated once after {@link #SETTLE_TIME}.
   */
  void applyReading(NodeSnapshot.Reading read) {
    long written = record.written();
    if (read.begun() - written > SETTLE_TIME.toNanos()) {
      read.record().filter(record::isSettled).ifPresent(this::onRecord);
    } else if (time.nanos() - written > SETTLE_TIME.toNanos() && reread != written) {
      reread = written;
      samples.wantReading();
    }
  }

  private void onRecord(RoleRecord read) {
    node.onRecord(read);
    if (samples.isPublished(read)) {
      node.onPromoted();
    }
  }
}
