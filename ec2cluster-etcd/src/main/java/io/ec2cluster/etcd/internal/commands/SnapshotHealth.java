package io.ec2cluster.etcd.internal.commands;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.doctor.HealthFinding;
import io.ec2cluster.etcd.internal.api.EtcdApi;
import io.ec2cluster.etcd.internal.cluster.EtcdCheck;
import io.ec2cluster.etcd.internal.settings.EtcdSettings;
import java.util.Optional;

/**
 * Whether scheduled snapshots fail. The leader's node keeps the reason in etcd, because other
 * machines may not see its folder or bucket. Nothing is written while snapshots succeed.
 */
record SnapshotHealth(EtcdApi member) {
  private static final String KEY = "ec2cluster/snapshot-failure";

  /** Publishes why the last snapshot has failed; empty if it has succeeded. */
  void report(Optional<String> failure) throws InterruptedException {
    member.keep(KEY, failure);
  }

  /** The failed health check. Snapshots on the members' own disks earn a warning. */
  Optional<HealthFinding> finding(EtcdSettings settings) throws InterruptedException {
    boolean local = settings.snapshots().isEmpty();
    if (local && !settings.localSnapshots()) {
      return Optional.empty();
    }
    Optional<HealthFinding> failure = problem().map(EtcdCheck.SNAPSHOTS::saying);
    return failure.isEmpty() && local
        ? Optional.of(
            EtcdCheck.LOCAL_SNAPSHOTS.saying(
                "snapshots are kept only in the state directory of the leader's node, and are lost with it: set etcd.snapshots.to"))
        : failure;
  }

  /** The problem as text; empty if there is none. */
  Optional<String> problem() throws InterruptedException {
    try {
      return member.get(KEY).map(reason -> "scheduled snapshots fail on " + reason);
    } catch (EnvironmentException unread) {
      return Optional.of(
          "it is not known whether scheduled snapshots succeed: " + unread.getMessage());
    }
  }
}
