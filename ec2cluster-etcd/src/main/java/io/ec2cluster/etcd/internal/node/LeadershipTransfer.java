package io.ec2cluster.etcd.internal.node;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.etcd.internal.api.ClusterMember;
import io.ec2cluster.etcd.internal.api.EtcdApi;
import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.etcd.internal.cluster.ClusterView;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves the leadership of a cluster away from this node. For use by one thread. */
public final class LeadershipTransfer {
  private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfer.class);

  private final Node node;
  private final Consumer<String> reporter;

  public LeadershipTransfer(Node node, Consumer<String> reporter) {
    this.node = node;
    this.reporter = reporter;
  }

  /**
   * If this node's etcd leads, makes the voter with the most complete log the leader. If that
   * fails, tries the next one.
   *
   * @return whether this node no longer leads
   */
  public boolean handOver(ClusterView cluster) throws InterruptedException {
    boolean leads =
        cluster.membersOf(node.self()).stream()
            .anyMatch(member -> member.id().equals(cluster.leader()));
    if (!leads || !node.server().runs()) {
      return true;
    }
    for (ClusterMember successor : successors(cluster)) {
      reporter.accept(
          "moving the leadership to %s (%s)".formatted(successor.label(), successor.id()));
      if (moved(cluster.leader(), successor)) {
        return true;
      }
    }
    return false;
  }

  private boolean moved(EtcdId leader, ClusterMember successor) throws InterruptedException {
    EtcdApi own = node.access().at(node.server().clientUrl());
    try {
      own.moveLeader(successor.id());
      return true;
    } catch (EnvironmentException failed) {
      // The answer may be lost, or the leader may have changed meanwhile. So the member's status
      // decides.
      reporter.accept("the leadership may not have been moved: " + failed.getMessage());
    }
    try {
      return !own.status().leader().equals(leader);
    } catch (EnvironmentException silent) {
      LOG.debug("who leads is not known", silent);
      return false;
    }
  }

  private List<ClusterMember> successors(ClusterView cluster) throws InterruptedException {
    List<ClusterMember> candidates =
        cluster.members().stream()
            .filter(member -> !member.learner() && cluster.isLive(member))
            .filter(member -> !node.self().is(member))
            .toList();
    Map<EtcdId, Long> indexes = new HashMap<>();
    node.access()
        .statuses(candidates.stream().flatMap(member -> member.clientUrls().stream()).toList())
        .values()
        .forEach(status -> indexes.put(status.memberId(), status.raftIndex()));
    return candidates.stream()
        .filter(member -> indexes.containsKey(member.id()))
        .sorted(Comparator.comparing((ClusterMember member) -> indexes.get(member.id())).reversed())
        .toList();
  }
}
