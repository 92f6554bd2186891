package io.ec2cluster.etcd.internal.cluster;

import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.coordination.RecordStore;
import io.ec2cluster.coordination.StoredRecord;
import io.ec2cluster.etcd.internal.api.EtcdId;
import java.util.Optional;

/** Stores the founding record among the back end's records. */
public final class BackendFoundingStore implements FoundingStore {
  private final RecordStore store;
  private final RecordKey key;
  private final GroupStamp own;

  /**
   * The record under a key.
   *
   * @param own what a cluster is stamped with that is founded or restored from here
   */
  public BackendFoundingStore(RecordStore store, RecordKey key, GroupStamp own) {
    this.own = own;
    this.store = store;
    this.key = key;
  }

  @Override
  public Optional<FoundingRecord> read() {
    return readStamped().map(StampedRecord::record);
  }

  /** The record, whichever group's it is. */
  public Optional<StampedRecord> readStamped() {
    return store.read(key).map(this::parsed);
  }

  @Override
  public boolean create(FoundingRecord first) throws InterruptedException {
    // Nothing is known of the clients of a cluster that is older than its record.
    GroupStamp stamp = new GroupStamp(own.group(), own.certified() && first.generation() > 0);
    return store.create(key, FoundingRecordJson.of(first, stamp)).isPresent();
  }

  /**
   * A record returns to an earlier content only when a recovery is called off, which has changed
   * nothing. So if it reads the same, it is as good as the one that was seen.
   */
  @Override
  public boolean replace(FoundingRecord seen, FoundingRecord next) throws InterruptedException {
    Optional<StoredRecord> now = store.read(key);
    if (now.isEmpty() || !parsed(now.get()).record().equals(seen)) {
      return false;
    }
    GroupStamp before = parsed(now.get()).stamp();
    // A cluster that is restored or founded anew keeps its clients.
    GroupStamp stamp =
        next.cluster().equals(seen.cluster())
            ? before
            : new GroupStamp(own.group(), before.certified());
    return store.replace(now.get(), FoundingRecordJson.of(next, stamp)).isPresent();
  }

  /**
   * Stamps the record for a member that serves, unless it is another cluster's.
   *
   * @return false if this has to be tried again
   */
  public boolean stamp(EtcdId cluster) throws InterruptedException {
    Optional<StoredRecord> now = store.read(key);
    if (now.isEmpty()) {
      return false;
    }
    StampedRecord found = parsed(now.get());
    if (found.stamp().equals(own) || !found.record().cluster().equals(cluster)) {
      return true;
    }
    return found.record().recovery().isEmpty()
        && store.replace(now.get(), FoundingRecordJson.of(found.record(), own)).isPresent();
  }

  private StampedRecord parsed(StoredRecord stored) {
    return FoundingRecordJson.parse(key.text(), stored.value());
  }
}
