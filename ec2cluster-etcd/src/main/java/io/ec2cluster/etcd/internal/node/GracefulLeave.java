package io.ec2cluster.etcd.internal.node;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.etcd.internal.cluster.ClusterProbe;
import io.ec2cluster.etcd.internal.cluster.ClusterView;
import io.ec2cluster.etcd.internal.settings.DeduplicatingLog;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * How a node leaves its cluster. Its leadership moves to another member. Then its entry is removed,
 * if the others are a quorum without it. Each part checks first, so that an attempt that was
 * interrupted, or whose answer was lost, is continued. For use by one thread.
 */
public final class GracefulLeave {
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);

  private final Node node;
  private final Consumer<String> reporter;
  private final ClusterProbe lookout;
  private final MembershipChanges membership;
  private final LeadershipTransfer leadership;

  /**
   * Where members have answered. This node's own etcd no longer reports that once the node was
   * removed.
   */
  private final Set<String> known = new LinkedHashSet<>();

  /** The result of an attempt. */
  public enum Result {
    /** The cluster does not list this node, or there is no cluster. */
    LEFT,
    /** The node is the last voter, and stays. */
    LAST,
    /** Others must answer or act first. */
    NOT_YET
  }

  public GracefulLeave(Node node, Consumer<String> reporter) {
    this.node = node;
    this.reporter = new DeduplicatingLog(reporter);
    this.lookout = new ClusterProbe(node.access());
    this.membership = new MembershipChanges(node, this.reporter);
    this.leadership = new LeadershipTransfer(node, this.reporter);
  }

  /** Moves the leadership away, if this node has it and another member can take it. */
  public void handOver() throws InterruptedException {
    Optional<EtcdId> formed = node.foundingStore().formedCluster();
    if (formed.isPresent() && node.server().runs()) {
      Optional<ClusterView> cluster = probeCluster(formed.get());
      if (cluster.isPresent()) {
        leadership.handOver(cluster.get());
      }
    }
  }

  /**
   * Tries to leave once.
   *
   * @throws EnvironmentException if something did not answer; the next attempt finds what was done
   */
  Result attempt() throws InterruptedException {
    Optional<EtcdId> formed = node.foundingStore().formedCluster();
    if (formed.isEmpty()) {
      return Result.LEFT;
    }
    Optional<ClusterView> cluster = probeCluster(formed.get());
    if (cluster.isEmpty()) {
      reporter.accept("waiting to leave: no quorum of cluster %s answers".formatted(formed.get()));
      return Result.NOT_YET;
    }
    LeaveRules.Act act = LeaveRules.next(node.self(), cluster.get());
    if (act instanceof LeaveRules.Act.Remove) {
      leadership.handOver(cluster.get());
      act = membership.leave(formed.get(), urls());
    }
    return result(act);
  }

  private Result result(LeaveRules.Act act) {
    if (act instanceof LeaveRules.Act.Gone) {
      return Result.LEFT;
    }
    if (act instanceof LeaveRules.Act.Last) {
      reporter.accept("not leaving: this is the last member that votes, and holds the only data");
      return Result.LAST;
    }
    if (act instanceof LeaveRules.Act.Wait wait) {
      reporter.accept("waiting to leave: " + wait.reason());
    }
    return Result.NOT_YET;
  }

  /** Tries until the node has left, is the last voter, or the time is over. */
  public Result leaveWithin(Duration timeout) throws InterruptedException {
    long begun = node.time().nanos();
    while (true) {
      Result result = attemptAgain();
      if (result != Result.NOT_YET || node.time().nanos() - begun >= timeout.toNanos()) {
        return result;
      }
      node.time().sleep(RETRY_DELAY);
    }
  }

  private Result attemptAgain() throws InterruptedException {
    try {
      return attempt();
    } catch (EnvironmentException failed) {
      reporter.accept("leaving: trying again: " + failed.getMessage());
      return Result.NOT_YET;
    }
  }

  /** The cluster, if a quorum confirms it now. */
  public Optional<ClusterView> probeCluster(EtcdId formed) throws InterruptedException {
    Optional<ClusterView> cluster = lookout.probe(urls()).find(formed);
    cluster.ifPresent(view -> view.members().forEach(member -> known.addAll(member.clientUrls())));
    return cluster;
  }

  private Set<String> urls() throws InterruptedException {
    Set<String> urls = new LinkedHashSet<>(known);
    if (node.server().runs()) {
      urls.add(node.server().clientUrl());
    }
    try {
      urls.addAll(node.group().read().clientUrls());
    } catch (EnvironmentException unread) {
      // This node's own etcd knows the others.
      reporter.accept("the group cannot be read: " + unread.getMessage());
    }
    return urls;
  }
}
