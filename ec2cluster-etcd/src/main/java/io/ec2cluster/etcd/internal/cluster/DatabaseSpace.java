package io.ec2cluster.etcd.internal.cluster;

import io.ec2cluster.etcd.internal.api.EtcdApi;
import java.util.Map;

/**
 * How full a member's database is. The quota limits the file, which compaction does not shrink
 * (etcd documentation, "Maintenance"). Sizes are in bytes.
 *
 * @param size the file
 * @param inUse what would be left after a defragmentation
 * @param quota the limit; zero or less if there is none
 */
public record DatabaseSpace(long size, long inUse, long quota) {
  private static final long WARNING_PERCENT = 80;
  private static final long MIB = 1 << 20;

  /** Asks a member. Only 3.6 has the quota in its status; all versions have it as a metric. */
  public static DatabaseSpace of(EtcdApi member) throws InterruptedException {
    Map<String, Double> metrics = member.metrics();
    return new DatabaseSpace(
        metrics.getOrDefault("etcd_mvcc_db_total_size_in_bytes", 0.0).longValue(),
        metrics.getOrDefault("etcd_mvcc_db_total_size_in_use_in_bytes", 0.0).longValue(),
        metrics.getOrDefault("etcd_server_quota_backend_bytes", 0.0).longValue());
  }

  public boolean isNearlyFull() {
    return quota > 0 && size * 100 / quota >= WARNING_PERCENT;
  }

  /** The sizes, for users. */
  public String found() {
    return quota > 0
        ? "the database takes %d %% of its quota of %d MiB"
            .formatted(size * 100 / quota, quota / MIB)
        : "the database takes %d MiB, and has no quota".formatted(size / MIB);
  }

  /** What makes room. */
  public String remedy() {
    return inUse * 2 <= size
        ? "most of it is free space: run 'etcdctl defrag' for one member at a time"
        : "drop old revisions with 'etcdctl compact REVISION' or delete keys, then run 'etcdctl"
            + " defrag' for one member at a time; or raise --quota-backend-bytes in"
            + " etcd.extra-args";
  }
}
