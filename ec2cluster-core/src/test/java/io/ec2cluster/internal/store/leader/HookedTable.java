package io.ec2cluster.internal.store.leader;

import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.coordination.RecordTable;
import io.ec2cluster.coordination.StoredRecord;
import java.util.Optional;

/** A connection to a table that runs a hook before each request, and before each answer. */
record HookedTable(RecordTable truth, Runnable hook) implements RecordTable {
  @Override
  public String id() {
    return truth.id();
  }

  @Override
  public int longestValue() {
    return truth.longestValue();
  }

  @Override
  public boolean bearsHeartBeats() {
    return true;
  }

  @Override
  public Optional<StoredRecord> read(RecordKey key) {
    hook.run();
    Optional<StoredRecord> found = truth.read(key);
    hook.run();
    return found;
  }

  @Override
  public void put(Optional<StoredRecord> seen, StoredRecord next) {
    hook.run();
    truth.put(seen, next);
    hook.run();
  }

  @Override
  public void delete(StoredRecord seen) {
    throw new AssertionError("an election deletes nothing");
  }
}
