package io.ec2cluster.internal.agent.overview;

import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.store.record.Owner;
import io.ec2cluster.internal.store.record.RoleChange;
import io.ec2cluster.internal.store.record.RoleRecord;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * The last changes of the primary, as the role record showed them. The first one is older than the
 * history itself. Thread-safe.
 */
final class RoleHistory {
  static final int MOST = 10;

  private final Deque<Change> changes = new ArrayDeque<>();

  /**
   * A new primary.
   *
   * @param by the operation, if known; see {@link RoleChange}
   * @param before the primary before it, if known
   */
  record Change(
      long epoch, String primary, Instant at, Optional<String> by, Optional<String> before) {}

  /** Takes a reading of the record. One that is out of date changes nothing. */
  synchronized void read(RoleRecord record) {
    boolean later = changes.isEmpty() || changes.getFirst().epoch() < record.epoch();
    if (!RolePhase.isPublished(record) || !later) {
      return;
    }
    Optional<RoleChange> change = record.lastChange();
    changes.addFirst(
        new Change(
            record.epoch(),
            record.owner().instanceId(),
            change.map(RoleChange::at).or(record::publishedAt).orElse(record.claimedAt()),
            change.map(RoleChange::by),
            record.former().map(Owner::instanceId)));
    if (changes.size() > MOST) {
      changes.removeLast();
    }
  }

  /** The latest first. */
  synchronized List<Change> changes() {
    return List.copyOf(changes);
  }
}
