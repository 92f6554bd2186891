package io.ec2cluster.etcd.internal.cluster;

import io.ec2cluster.etcd.internal.api.EtcdId;
import java.util.Optional;

/** Stores the founding record. For use by one thread. */
public interface FoundingStore {
  /**
   * The present record.
   *
   * @throws io.ec2cluster.EnvironmentException if it cannot be read
   */
  Optional<FoundingRecord> read() throws InterruptedException;

  /** The cluster that the record names; empty until it is formed. */
  default Optional<EtcdId> formedCluster() throws InterruptedException {
    return read().filter(FoundingRecord::isFormed).map(FoundingRecord::cluster);
  }

  /** Writes the first record. False if there is one by now. */
  boolean create(FoundingRecord first) throws InterruptedException;

  /** Replaces the record. False if it is no longer what was read. */
  boolean replace(FoundingRecord seen, FoundingRecord next) throws InterruptedException;
}
