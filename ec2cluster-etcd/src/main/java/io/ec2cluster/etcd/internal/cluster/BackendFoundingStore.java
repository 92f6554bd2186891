package io.ec2cluster.etcd.internal.cluster;

import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.coordination.RecordStore;
import io.ec2cluster.coordination.StoredRecord;
import java.util.Optional;

/** Stores the founding record among the back end's records. */
public final class BackendFoundingStore implements FoundingStore {
  private final RecordStore store;
  private final RecordKey key;

  public BackendFoundingStore(RecordStore store, RecordKey key) {
    this.store = store;
    this.key = key;
  }

  @Override
  public Optional<FoundingRecord> read() {
    return store.read(key).map(this::parsed);
  }

  @Override
  public boolean create(FoundingRecord first) throws InterruptedException {
    return store.create(key, FoundingRecordJson.of(first)).isPresent();
  }

  /**
   * A record returns to an earlier content only when a recovery is called off, which has changed
   * nothing. So if it reads the same, it is as good as the one that was seen.
   */
  @Override
  public boolean replace(FoundingRecord seen, FoundingRecord next) throws InterruptedException {
    Optional<StoredRecord> now = store.read(key);
    return now.isPresent()
        && parsed(now.get()).equals(seen)
        && store.replace(now.orElseThrow(), FoundingRecordJson.of(next)).isPresent();
  }

  private FoundingRecord parsed(StoredRecord stored) {
    return FoundingRecordJson.parse(key.text(), stored.value());
  }
}
