package io.ec2cluster.etcd.internal.node;

import com.google.common.collect.Comparators;
import io.ec2cluster.Time;
import io.ec2cluster.etcd.internal.api.ClusterMember;
import io.ec2cluster.etcd.internal.api.EtcdApi;
import io.ec2cluster.etcd.internal.cluster.ClusterView;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Finds out whether the learner that this node waits for is stuck. A learner answers no client
 * until it has loaded its data, so the leader is asked what it sends there (etcd, rafthttp:
 * metrics.go). For use by one thread.
 */
final class StuckLearnerDetector {
  private static final Duration SHORTEST_PATIENCE = Duration.ofSeconds(30);
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  /** After a longer gap, what happened in between is not known. */
  private static final Duration LONGEST_GAP = Duration.ofMinutes(1);

  /** The limit for a learner that is always busy and never done, without the time for its data. */
  private static final Duration LONGEST_STAY = Duration.ofHours(1);

  private static final long MIB = 1 << 20;

  /** Bytes per second. Nothing shows from outside that a learner opens the snapshot it has got. */
  private static final long SLOWEST_OPENING = 10 * MIB;

  /** Far more than the heartbeats between two looks. */
  private static final long MEANINGFUL_BYTES = 64 * 1024;

  /** A snapshot that has failed so often, as it does on a full disk, is no progress any more. */
  private static final int MOST_FAILED_SNAPSHOTS = 3;

  private final EtcdApi.Access access;
  private final Time time;
  private final Duration patience;
  private List<String> peerUrls = List.of();
  private long firstLook;
  private long lastLook;
  private long lastProgress;
  private long leastLag;
  private double sentBytes;

  StuckLearnerDetector(EtcdApi.Access access, Time time, Duration grace) {
    this.access = access;
    this.time = time;
    this.patience = Comparators.max(grace, SHORTEST_PATIENCE);
  }

  /** How long a learner may make no progress, without the time for opening its database. */
  Duration patience() {
    return patience;
  }

  /**
   * Looks at a learner. It is known by its address, because a node whose etcd does not start adds
   * itself again and again.
   *
   * @throws io.ec2cluster.EnvironmentException if the leader does not answer
   */
  boolean isStuck(ClusterView cluster, ClusterMember learner) throws InterruptedException {
    if (!learner.peerUrls().equals(peerUrls) || since(lastLook).compareTo(LONGEST_GAP) > 0) {
      peerUrls = learner.peerUrls();
      firstLook = time.nanos();
      lastLook = firstLook;
      lastProgress = firstLook;
      leastLag = Long.MAX_VALUE;
      sentBytes = 0;
    }
    List<String> leaderUrls =
        cluster.find(cluster.leader()).map(ClusterMember::clientUrls).orElse(List.of());
    if (since(lastLook).compareTo(INTERVAL) < 0 || leaderUrls.isEmpty()) {
      return false;
    }
    EtcdApi leader = access.at(leaderUrls.get(0));
    long size = leader.status().databaseSize();
    boolean progress = progresses(cluster, learner, leader.metrics());
    lastLook = time.nanos();
    if (progress) {
      lastProgress = lastLook;
    }
    return since(lastProgress).compareTo(patience.plusSeconds(size / SLOWEST_OPENING)) >= 0
        || since(firstLook).compareTo(LONGEST_STAY.plus(patience).plusSeconds(size / MIB)) >= 0;
  }

  private boolean progresses(ClusterView cluster, ClusterMember learner, Map<String, Double> leader)
      throws InterruptedException {
    double before = sentBytes;
    sentBytes = metric(leader, "peer_sent_bytes_total", learner);
    if (metric(leader, "snapshot_send_inflights_total", learner) > 0) {
      return metric(leader, "snapshot_send_failures", learner) < MOST_FAILED_SNAPSHOTS;
    }
    if (!cluster.isLive(learner) || learner.clientUrls().isEmpty()) {
      // A new leader counts from zero.
      return Math.abs(sentBytes - before) >= MEANINGFUL_BYTES;
    }
    long lag = cluster.leaderIndex() - access.at(learner.clientUrls().get(0)).status().raftIndex();
    boolean closer = lag > 0 && lag < leastLag;
    leastLag = Math.min(lag, leastLag);
    return closer;
  }

  private static double metric(Map<String, Double> metrics, String name, ClusterMember to) {
    return metrics.getOrDefault("etcd_network_%s{To=\"%s\"}".formatted(name, to.id()), 0.0);
  }

  private Duration since(long nanos) {
    return Duration.ofNanos(time.nanos() - nanos);
  }
}
