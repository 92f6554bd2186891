package io.ec2cluster.etcd.internal.cluster;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.etcd.internal.group.Group;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Members that are gone: every read has proven it for the whole grace period, and at least two
 * reads have. If a read fails or does not prove it, the period begins again. For use by one thread.
 */
public final class DeadMemberDetector {
  private final Time time;
  private final Duration grace;
  private final Map<EtcdId, Long> since = new HashMap<>();

  public DeadMemberDetector(Time time, Duration grace) {
    this.time = time;
    this.grace = grace;
  }

  /** Asks the group who is gone. If the group cannot be read, that proves nothing. */
  public Set<EtcdId> observe(Group group, Optional<ClusterView> cluster, Consumer<String> reporter)
      throws InterruptedException {
    if (cluster.isEmpty()) {
      return observe(Set.of());
    }
    try {
      return observe(group.gone(cluster.get().members()));
    } catch (EnvironmentException unread) {
      reporter.accept("cannot find out whether members are gone: " + unread.getMessage());
      return observe(Set.of());
    }
  }

  /** Records the result of a read. Returns the members that have been gone for long enough. */
  public Set<EtcdId> observe(Set<EtcdId> gone) {
    since.keySet().retainAll(gone);
    Set<EtcdId> goneMembers = new HashSet<>();
    long now = time.nanos();
    for (EtcdId member : gone) {
      Long first = since.putIfAbsent(member, now);
      if (first != null && now - first >= grace.toNanos()) {
        goneMembers.add(member);
      }
    }
    return goneMembers;
  }
}
