package io.ec2cluster.internal.store;

import com.google.common.collect.Iterables;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.dns.ChangeBatch;
import io.ec2cluster.dns.ChangeConflictException;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.cloud.dns.ZoneContents;
import io.ec2cluster.internal.store.record.RoleView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The store of a cluster with automatic failover: its records in the item of the DynamoDB table. A
 * change is a conditional write of the item, which is repeated if only other parts have changed.
 *
 * @param seen the item's last reading, from which this store answers
 */
record TableStore(ZoneAndTable stores, StoredNames seen) implements ClusterStore {
  /** The records are being moved, or have been since they were read. Nothing was changed. */
  static final class MovedException extends EnvironmentException {
    private static final long serialVersionUID = 1L;

    MovedException(String cluster) {
      super(
          "the records of %s were moved between zone and table meanwhile: try again"
              .formatted(cluster));
    }
  }

  @Override
  public RoleView read() {
    return RoleView.of(stores.names(), seen.sets());
  }

  @Override
  public List<RecordSet> pool() {
    return stores.names().poolIn(seen.sets());
  }

  @Override
  public void apply(ClusterChange change) {
    if (!seen.isActive()
        || !stores.items().updateJustRead(seen, now -> Optional.of(changed(now, change)))) {
      throw new MovedException(stores.cluster());
    }
  }

  /** Whether the change fits the reading, and makes a difference to it. */
  boolean isChangedBy(ClusterChange change) {
    try {
      return !changed(seen, change).equals(seen);
    } catch (EnvironmentException refused) {
      return false;
    }
  }

  private StoredNames changed(StoredNames stored, ClusterChange change) {
    List<RecordSet> kept = new ArrayList<>(stored.sets());
    List<RecordSet> added = new ArrayList<>();
    for (ClusterChange.Swap part : change.parts()) {
      for (RecordSet old : part.seen()) {
        if (!kept.remove(old)) {
          throw new ChangeConflictException(
              "the DynamoDB table %s refused the change (%s): it no longer has %s"
                  .formatted(stores.table(), change.reason(), old));
        }
      }
      added.addAll(part.next());
    }
    List<RecordSet> next = added.isEmpty() ? kept : publishable(kept, added);
    return next.equals(stored.sets()) ? stored : stored.revised(next, stores.time().now());
  }

  /** Adds record sets by the zone's rules, because the mirror has to be able to publish them. */
  private List<RecordSet> publishable(List<RecordSet> kept, List<RecordSet> added) {
    // The zone's name may be unknown here, and any name above the cluster's does for the checks.
    DnsName root = DnsName.of(Iterables.getLast(stores.names().primary().labels()));
    ChangeBatch.Builder creation = ChangeBatch.commented("check");
    added.forEach(creation::create);
    return ZoneContents.of(root, kept)
        .apply(creation.build())
        .orThrow("table " + stores.table())
        .all();
  }
}
