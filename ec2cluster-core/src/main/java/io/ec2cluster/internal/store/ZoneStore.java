package io.ec2cluster.internal.store;

import io.ec2cluster.dns.ChangeBatch;
import io.ec2cluster.dns.HostedZone;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.RoleNames;
import java.util.List;

/**
 * The store of a cluster without automatic failover: its records in the hosted zone. A change is
 * one change batch, which is atomic (Route 53 API reference, ChangeResourceRecordSets).
 */
public record ZoneStore(HostedZone zone, RoleNames names) implements ClusterStore {
  /** One request is enough, because the role record's name lies below the primary name. */
  @Override
  public RoleView read() {
    return RoleView.of(names, zone.list(names.primary()));
  }

  @Override
  public List<RecordSet> pool() {
    return names.poolIn(names.replica().map(zone::list).orElse(List.of()));
  }

  @Override
  public void apply(ClusterChange change) {
    ChangeBatch.Builder batch = ChangeBatch.commented("ec2cluster: " + change.reason());
    for (ClusterChange.Swap part : change.parts()) {
      part.seen().forEach(batch::delete);
      part.next().forEach(batch::create);
    }
    zone.apply(batch.build());
  }
}
