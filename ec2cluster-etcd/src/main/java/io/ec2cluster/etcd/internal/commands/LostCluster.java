package io.ec2cluster.etcd.internal.commands;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.Time;
import io.ec2cluster.etcd.internal.api.EtcdApi;
import io.ec2cluster.etcd.internal.api.EtcdStatus;
import io.ec2cluster.etcd.internal.cluster.AbandonmentNote;
import io.ec2cluster.etcd.internal.cluster.BackendFoundingStore;
import io.ec2cluster.etcd.internal.cluster.ClusterProbe;
import io.ec2cluster.etcd.internal.cluster.FoundingRecord;
import io.ec2cluster.etcd.internal.cluster.ProbeResults;
import io.ec2cluster.etcd.internal.cluster.StampedRecord;
import io.ec2cluster.etcd.internal.group.Group;
import io.ec2cluster.etcd.internal.group.GroupMember;
import io.ec2cluster.etcd.internal.node.NodeFactory;
import io.ec2cluster.internal.os.file.ProcessLock;
import io.ec2cluster.spi.OperationContext;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A cluster that a user gives up, and its record. The record is replaced only if it is still what
 * was seen. For use by one thread.
 */
final class LostCluster {
  private final OperationContext context;
  private final NodeFactory factory;
  private final Group group;
  private final GroupMember self;
  private final BackendFoundingStore foundingStore;
  private final EtcdApi.Access access;
  private final Optional<FoundingRecord> record;
  private Optional<ProcessLock> lock = Optional.empty();

  /**
   * Reads the record.
   *
   * @param replaceGroup whether it may be another group's
   */
  LostCluster(OperationContext context, NodeFactory factory, boolean replaceGroup)
      throws InterruptedException {
    this.context = context;
    this.factory = factory;
    this.foundingStore = factory.storedFounding(factory.cluster());
    Optional<StampedRecord> stored = foundingStore.readStamped();
    if (stored.isPresent() && !replaceGroup && !factory.ownership().isShown(stored.get())) {
      throw new RefusedException(factory.ownership().objection(stored.get().record()));
    }
    this.record = stored.map(StampedRecord::record);
    this.group = factory.group();
    this.access = factory.memberClients().api();
    this.self = group.self();
  }

  GroupMember self() {
    return self;
  }

  Time time() {
    return context.time();
  }

  Optional<FoundingRecord> record() {
    return record;
  }

  /** The note that this node gives the cluster up now. */
  AbandonmentNote note(AbandonmentNote.Kind kind, String why) {
    return new AbandonmentNote(kind, self.name(), context.time().now(), why);
  }

  /**
   * Checks that the cluster may be restored.
   *
   * @throws RefusedException if not
   */
  void requireRestorable() throws InterruptedException {
    if (!factory.allNodes(group).contains(self)) {
      throw new RefusedException(
          "the group does not list this node, %s: the others would not find what it restores"
              .formatted(self.name()));
    }
    refuse(AbandonRules.againstRestore(record, probe(), self.name(), context.time().now()));
  }

  /** Refuses if the recorded cluster could still serve, out of this node's reach. */
  void requireNotCutOff() throws InterruptedException {
    if (record.isPresent()) {
      CutOffCheck.check(factory.allNodes(group), self);
    }
  }

  /**
   * Checks that a new, empty cluster may be founded.
   *
   * @throws RefusedException if not
   */
  void requireRefoundable() throws InterruptedException {
    refuse(AbandonRules.againstRefound(record, probe(), self.name(), context.time().now()));
  }

  /**
   * The revisions of the members that still answer, by client URL. Metrics need neither quorum nor
   * login.
   */
  Map<String, Long> survivorRevisions() throws InterruptedException {
    Map<String, Long> revisions = new TreeMap<>();
    List<String> urls = factory.allNodes(group).stream().map(GroupMember::clientUrl).toList();
    for (Map.Entry<String, EtcdStatus> member : access.statuses(urls).entrySet()) {
      if (record.isEmpty() || record.get().cluster().equals(member.getValue().clusterId())) {
        Map<String, Double> metrics = access.at(member.getKey()).metrics();
        revisions.put(
            member.getKey(),
            metrics.getOrDefault("etcd_debugging_mvcc_current_revision", 0.0).longValue());
      }
    }
    return revisions;
  }

  private static void refuse(Optional<String> objection) {
    if (objection.isPresent()) {
      throw new RefusedException(objection.get());
    }
  }

  /**
   * The nodes of the group.
   *
   * @throws EnvironmentException if there are none
   */
  List<GroupMember> members() throws InterruptedException {
    return requireNonEmpty(group.read().members());
  }

  /** An empty answer proves nothing, so everything stops. */
  private static List<GroupMember> requireNonEmpty(List<GroupMember> members) {
    if (members.isEmpty()) {
      throw new EnvironmentException(
          "the group lists nobody: start 'etcd run' on its nodes, or check the group. Nothing was changed");
    }
    return members;
  }

  private ProbeResults probe() throws InterruptedException {
    ProbeResults sighting =
        new ClusterProbe(access)
            .probe(
                requireNonEmpty(factory.allNodes(group)).stream()
                    .map(GroupMember::clientUrl)
                    .toList());
    if (sighting.clusters().isEmpty() && !sighting.withoutQuorum().isEmpty()) {
      context
          .progress()
          .note(
              "members answer at %s, without a quorum: what they hold may be newer than any snapshot"
                  .formatted(sighting.withoutQuorum()));
    }
    return sighting;
  }

  /**
   * Replaces the record.
   *
   * @throws RefusedException if a quorum answers by now, or somebody else has replaced it
   */
  void write(FoundingRecord next) throws InterruptedException {
    refuse(AbandonRules.againstRestore(record, probe(), self.name(), context.time().now()));
    boolean written =
        record.isPresent() ? foundingStore.replace(record.get(), next) : foundingStore.create(next);
    if (!written) {
      throw new RefusedException(
          "the cluster's record has been changed meanwhile, by another restore or 'etcd run': check 'etcd status' and decide again. Nothing was changed");
    }
  }

  /**
   * Keeps {@code etcd run} from working on this node until {@link #release}.
   *
   * @throws RefusedException if it works already, or if an etcd that it left behind still runs
   */
  void lockNode() {
    lock = Optional.of(factory.lock());
    if (factory.process().runs()) {
      release();
      throw new RefusedException(
          "etcd still runs on this node, left by an 'etcd run' that was killed: end it first");
    }
  }

  void release() {
    lock.ifPresent(ProcessLock::close);
    lock = Optional.empty();
  }
}
