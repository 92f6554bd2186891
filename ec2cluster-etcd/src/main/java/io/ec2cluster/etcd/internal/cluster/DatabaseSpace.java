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
    return of(member.metrics());
  }

  public static DatabaseSpace of(Map<String, Double> metrics) {
    return new DatabaseSpace(
        metrics.getOrDefault("etcd_mvcc_db_total_size_in_bytes", 0.0).longValue(),
        metrics.getOrDefault("etcd_mvcc_db_total_size_in_use_in_bytes", 0.0).longValue(),
        metrics.getOrDefault("etcd_server_quota_backend_bytes", 0.0).longValue());
  }

  public boolean isNearlyFull() {
    return quota > 0 && size * 100 / quota >= WARNING_PERCENT;
  }

  /** Whether writes can go on for a while. */
  public boolean hasRoom() {
    return quota <= 0 || size < quota - quota / 10;
  }

  /** Whether a defragmentation would keep the file from reaching the quota. */
  public boolean needsDefragmentation() {
    return isNearlyFull() && size - inUse >= quota / 10;
  }

  /** How much of the quota keys and history take; 0 without a quota. */
  public long percentInUse() {
    return quota > 0 ? inUse * 100 / quota : 0;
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
    return needsDefragmentation()
        ? "the leader's 'etcd run' defragments it; if this lasts, read its log"
        : "delete keys and drop old revisions with 'etcdctl compact REVISION', or raise --quota-backend-bytes in etcd.extra-args";
  }
}
