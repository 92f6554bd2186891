package io.ec2cluster.etcd.internal.recovery;

import com.google.common.collect.Maps;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.etcd.internal.api.ClusterMember;
import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.etcd.internal.cluster.ClusterProbe;
import io.ec2cluster.etcd.internal.cluster.FoundingRecord;
import io.ec2cluster.etcd.internal.cluster.ProbeResults;
import io.ec2cluster.etcd.internal.group.GroupMember;
import io.ec2cluster.etcd.internal.group.GroupView;
import io.ec2cluster.etcd.internal.node.Node;
import io.ec2cluster.etcd.internal.server.DataDirectory;
import io.ec2cluster.etcd.internal.server.EtcdDirectory;
import io.ec2cluster.etcd.internal.storage.LogPosition;
import io.ec2cluster.etcd.internal.storage.MemberDatabase;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Finds out what this node reports to a recovery. */
record NodeInventory(Node node, EtcdDirectory data) {
  /** A report against the recovery, if this node sees a quorum or cannot rule one out. */
  Optional<NodeReport> findQuorum(EtcdId cluster) throws InterruptedException {
    Set<String> urls = new TreeSet<>(node.data().notedMembers());
    Set<String> ofGroup = new TreeSet<>(Set.of(node.server().clientUrl()));
    ofGroup.addAll(node.group().read().clientUrls());
    urls.addAll(ofGroup);
    ProbeResults seen = new ClusterProbe(node.access()).probeWhileStopping(urls);
    // The address of a former member may be a stranger's by now.
    ProbeResults inGroup =
        new ProbeResults(
            seen.clusters(),
            seen.withoutQuorum(),
            Maps.filterKeys(seen.refusals(), ofGroup::contains));
    return seen.find(cluster)
        .map(view -> "the cluster answers with a quorum at " + view.endpoint())
        .or(inGroup::refused)
        .map(why -> NodeReport.of(NodeReport.State.QUORUM, why));
  }

  NodeReport describeData(FoundingRecord record) throws InterruptedException {
    NodeReport present = describe(data.path(), record.cluster());
    Optional<Path> former = findFormerData(record);
    if (present.state() != NodeReport.State.EMPTY || former.isEmpty()) {
      return present;
    }
    NodeReport report = describe(former.get(), record.recoveredFrom().orElseThrow());
    return report.offersData() ? report.former(former.get()) : present;
  }

  /** The database that this node has offered in a report. */
  MemberDatabase database(FoundingRecord record, NodeReport report) {
    return MemberDatabase.of(
        report.state() == NodeReport.State.FORMER
            ? findFormerData(record)
                .orElseThrow(() -> new EnvironmentException("its former data is gone"))
            : data.path());
  }

  private Optional<Path> findFormerData(FoundingRecord record) {
    return record.recoveredFrom().flatMap(data::findDataOf);
  }

  private NodeReport describe(Path directory, EtcdId cluster) throws InterruptedException {
    MemberDatabase database = MemberDatabase.of(directory);
    Optional<DataDirectory.Identity> identity;
    LogPosition end;
    List<ClusterMember> members;
    boolean corrupt;
    try {
      identity = new EtcdDirectory(directory, node.time()).identity();
      if (identity.isEmpty() && !database.isMissing()) {
        return NodeReport.of(NodeReport.State.FAILED, database.file() + " has no log");
      }
      if (identity.isEmpty() || !identity.get().clusterId().equals(cluster)) {
        return NodeReport.of(NodeReport.State.EMPTY, "");
      }
      end = database.logEnd();
      members = database.members();
      corrupt = database.isMarkedCorrupt(identity.get().memberId());
    } catch (EnvironmentException unreadable) {
      return NodeReport.of(NodeReport.State.FAILED, String.valueOf(unreadable.getMessage()));
    }
    if (end.equals(LogPosition.NONE)) {
      return NodeReport.of(NodeReport.State.EMPTY, "");
    }
    int voters = (int) members.stream().filter(member -> !member.learner()).count();
    NodeReport report =
        new NodeReport(
            NodeReport.State.SURVIVOR,
            end,
            identity.get().memberId().hex(),
            voters,
            remaining(members),
            "");
    return corrupt
        ? report.failed("etcd has raised the alarm CORRUPT for " + database.file())
        : report;
  }

  private Map<String, String> remaining(List<ClusterMember> members) throws InterruptedException {
    Set<EtcdId> gone = new HashSet<>(node.group().gone(members));
    List<String> urls =
        members.stream()
            .filter(member -> gone.contains(member.id()))
            .flatMap(member -> member.clientUrls().stream())
            .toList();
    node.access().statuses(urls).values().forEach(status -> gone.remove(status.memberId()));
    GroupView group = node.group().read();
    return members.stream()
        .filter(member -> !gone.contains(member.id()))
        .collect(
            Collectors.toMap(
                member -> member.id().hex(),
                member -> group.find(member).map(GroupMember::name).orElse(member.label())));
  }
}
