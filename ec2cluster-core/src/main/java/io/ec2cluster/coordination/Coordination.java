package io.ec2cluster.coordination;

import io.ec2cluster.Time;
import io.ec2cluster.UsageException;
import io.ec2cluster.internal.store.lease.LeaseRecord;
import java.util.random.RandomGenerator;

/** Shared records and leases of one back end, by which nodes coordinate. Thread-safe. */
public final class Coordination {
  private final RecordTable table;
  private final RecordStore records;
  private final Leases leases;

  /**
   * Creates it on top of a table.
   *
   * @param random must be thread-safe
   */
  public Coordination(RecordTable table, Time time, RandomGenerator random) {
    this.table = table;
    this.records = new RecordStore(table, time, random);
    this.leases = new Leases(table, time, random);
  }

  /** The records. */
  public RecordStore records() {
    return records;
  }

  /**
   * The leases.
   *
   * @throws UsageException if the back end cannot handle heartbeats: Route 53 allows only ten
   *     requests a second for a whole account
   */
  public Leases leases() {
    LeaseRecord.requireHeartbeats(table.id(), table.bearsHeartBeats());
    return leases;
  }
}
