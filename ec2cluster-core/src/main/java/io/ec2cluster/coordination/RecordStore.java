package io.ec2cluster.coordination;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.internal.os.text.Nonces;
import io.ec2cluster.internal.os.threads.ConditionalWrite;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Reads and changes small records. If an answer is lost, the store reads the record back. A writer
 * recognises its own write by its nonce. If the write is not there yet, the store repeats the same
 * write until it is there or can no longer succeed. Thread-safe.
 */
public final class RecordStore {
  private final RecordTable table;
  private final Time time;
  private final RandomGenerator random;

  /**
   * Creates a store on top of a table.
   *
   * @param random the source of nonces and pauses; must be thread-safe
   */
  public RecordStore(RecordTable table, Time time, RandomGenerator random) {
    this.table = table;
    this.time = time;
    this.random = random;
  }

  /** The name of the underlying table, for messages. */
  public String id() {
    return table.id();
  }

  /**
   * Reads a record.
   *
   * @throws EnvironmentException if it cannot be read
   */
  public Optional<StoredRecord> read(RecordKey key) {
    return table.read(key);
  }

  /**
   * Creates a record, if there is none.
   *
   * @param value printable ASCII, at most {@link RecordTable#longestValue} characters (1,500 work
   *     with every table)
   * @return the new record; empty if another one exists
   * @throws EnvironmentException if the outcome is still unknown after about 30 seconds
   */
  public Optional<StoredRecord> create(RecordKey key, String value) throws InterruptedException {
    return write(Optional.empty(), new StoredRecord(key, value, 1, Nonces.fresh(random)));
  }

  /**
   * Changes a record, if it has not changed since it was read.
   *
   * @return the new record; empty if it was changed or deleted
   * @throws EnvironmentException if the outcome is still unknown after about 30 seconds
   */
  public Optional<StoredRecord> replace(StoredRecord seen, String value)
      throws InterruptedException {
    return write(
        Optional.of(seen),
        new StoredRecord(seen.key(), value, seen.version() + 1, Nonces.fresh(random)));
  }

  /**
   * Deletes a record, if it has not changed since it was read.
   *
   * @return whether it is gone, deleted by this call or another one; false if it was changed
   * @throws EnvironmentException if the outcome is still unknown after about 30 seconds
   */
  public boolean delete(StoredRecord seen) throws InterruptedException {
    Runnable attempt = () -> table.delete(seen);
    return settling(seen.key())
        .send(attempt, now -> now.filter(seen::isSameWrite).map(same -> attempt))
        .map(Optional::isEmpty)
        .orElse(true);
  }

  private Optional<StoredRecord> write(Optional<StoredRecord> seen, StoredRecord next)
      throws InterruptedException {
    if (next.value().length() > table.longestValue()) {
      throw new IllegalArgumentException(
          "the value of record %s has %d characters; the %s keeps %d at most"
              .formatted(next.key(), next.value().length(), table.id(), table.longestValue()));
    }
    Runnable attempt = () -> table.put(seen, next);
    Optional<Optional<StoredRecord>> instead =
        settling(next.key())
            .send(
                attempt, now -> mayStillCome(now, seen) ? Optional.of(attempt) : Optional.empty());
    boolean written = instead.isEmpty() || instead.get().filter(next::isSameWrite).isPresent();
    return written ? Optional.of(next) : Optional.empty();
  }

  /**
   * Whether the write can still succeed: the reading shows the state that the write is conditional
   * on, or an older one, which means that the reading is out of date.
   */
  private static boolean mayStillCome(Optional<StoredRecord> now, Optional<StoredRecord> seen) {
    if (seen.isEmpty() || now.isEmpty()) {
      return seen.isEmpty() && now.isEmpty();
    }
    return now.get().isSameWrite(seen.get()) || now.get().version() < seen.get().version();
  }

  private ConditionalWrite<Optional<StoredRecord>> settling(RecordKey key) {
    return new ConditionalWrite<>(() -> table.read(key), time, random);
  }
}
