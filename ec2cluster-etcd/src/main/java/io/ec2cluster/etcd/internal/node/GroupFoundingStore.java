package io.ec2cluster.etcd.internal.node;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.etcd.internal.cluster.BackendFoundingStore;
import io.ec2cluster.etcd.internal.cluster.FoundingRecord;
import io.ec2cluster.etcd.internal.cluster.FoundingStore;
import io.ec2cluster.etcd.internal.cluster.StampedRecord;
import java.util.Optional;

/** The founding record, which cannot be read if it is another group's. For use by one thread. */
class GroupFoundingStore implements FoundingStore {
  private final BackendFoundingStore store;
  private final RecordOwnership ownership;

  GroupFoundingStore(BackendFoundingStore store, RecordOwnership ownership) {
    this.store = store;
    this.ownership = ownership;
  }

  @Override
  public final Optional<FoundingRecord> read() throws InterruptedException {
    return accept(store.readStamped());
  }

  /** What counts as the record, given what is stored. */
  Optional<FoundingRecord> accept(Optional<StampedRecord> stored) throws InterruptedException {
    if (stored.isPresent() && ownership.isForeign(stored.get())) {
      throw new EnvironmentException(ownership.objection(stored.get().record()));
    }
    return stored.map(StampedRecord::record);
  }

  @Override
  public final boolean create(FoundingRecord first) throws InterruptedException {
    return store.create(first);
  }

  @Override
  public final boolean replace(FoundingRecord seen, FoundingRecord next)
      throws InterruptedException {
    return store.replace(seen, next);
  }
}
