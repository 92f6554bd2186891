package io.ec2cluster.etcd.internal.node;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.etcd.internal.cluster.FoundingRecord;
import io.ec2cluster.etcd.internal.cluster.StampedRecord;
import io.ec2cluster.etcd.internal.group.GroupView;
import io.ec2cluster.etcd.internal.server.EtcdDirectory;
import java.util.Optional;

/**
 * Tells this group's founding record from that of a namesake: another group with the same cluster
 * name and table. Whoever replaces that record makes the other group give up its data.
 */
public final class RecordOwnership {
  private final NodeFactory factory;
  private final Time time;

  RecordOwnership(NodeFactory factory, Time time) {
    this.factory = factory;
    this.time = time;
  }

  /**
   * Whether anything shows that the record is this group's. The stamp alone does not decide,
   * because earlier releases wrote none, and a cluster can move to another group with its data.
   *
   * @throws EnvironmentException if the group has to be read, and cannot be
   */
  public boolean isShown(StampedRecord stored) throws InterruptedException {
    FoundingRecord record = stored.record();
    if (stored.stamp().sharesGroupWith(factory.stamp())
        || ownData().equals(Optional.of(record.cluster()))) {
      return true;
    }
    GroupView group = factory.view();
    return group.running().stream().anyMatch(node -> record.founders().containsKey(node.name()))
        || factory.access().statuses(group.clientUrls()).values().stream()
            .anyMatch(status -> status.clusterId().equals(record.cluster()));
  }

  /** Whether the record bears the stamp of another group, and is not this one's all the same. */
  boolean isForeign(StampedRecord stored) throws InterruptedException {
    return !stored.stamp().group().isEmpty() && !isShown(stored);
  }

  /** The cluster of this node's data, if a user of another group has recorded it as given up. */
  Optional<EtcdId> givenUpByOthers(StampedRecord stored) throws InterruptedException {
    Optional<EtcdId> givenUp =
        stored
            .record()
            .note()
            .flatMap(any -> ownData())
            .filter(stored.record().earlier()::contains);
    return givenUp.isPresent() && !isShown(stored) ? givenUp : Optional.empty();
  }

  Optional<EtcdId> ownData() {
    return new EtcdDirectory(factory.settings().dataDirectory(), time).findCluster();
  }

  /** What was found and what to do, for a record that is not shown to be this group's. */
  public String objection(FoundingRecord record) {
    return ("the name '%s' is taken in this table by cluster %s (founded by %s), and nothing shows"
            + " that it is this group's: give this group another 'cluster' or table. If this group"
            + " replaces that one, add --replace-group to 'etcd restore' or 'etcd refound'")
        .formatted(factory.cluster(), record.cluster(), record.founders().keySet());
  }
}
