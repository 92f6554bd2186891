package io.ec2cluster.elb.internal.ledger;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.coordination.RecordStore;
import io.ec2cluster.coordination.StoredRecord;
import java.util.Optional;

/**
 * Stores the ledger of one load balancer as a record of the back end. The store settles lost
 * answers. Safe for use by several threads.
 */
public final class LedgerBook {
  private final RecordStore store;
  private final RecordKey key;
  private final int longestValue;

  /**
   * The ledger with a key.
   *
   * @param longestValue how many characters a record can hold
   */
  public LedgerBook(RecordStore store, RecordKey key, int longestValue) {
    this.store = store;
    this.key = key;
    this.longestValue = longestValue;
  }

  /**
   * A ledger as it was read, so that a change can be conditional on it.
   *
   * @param ledger its content; empty if there is no record yet
   * @param record the record from which it was read
   */
  public record Page(Ledger ledger, Optional<StoredRecord> record) {}

  /**
   * Reads the ledger.
   *
   * @throws EnvironmentException if it cannot be read; the answer is never an empty ledger instead
   */
  public Page read() {
    return store
        .read(key)
        .map(record -> new Page(LedgerText.parse(key.text(), record.value()), Optional.of(record)))
        .orElseGet(() -> new Page(Ledger.empty(), Optional.empty()));
  }

  /**
   * Writes the next ledger after a page, if nobody has written since. The record is never deleted,
   * so that its version only grows.
   *
   * @return whether it was written; if not, read again
   * @throws RefusedException if the ledger has too many entries for a record
   * @throws EnvironmentException if it is not known whether it was written
   */
  public boolean write(Page seen, Ledger next) throws InterruptedException {
    String text = LedgerText.of(next);
    if (text.length() > longestValue) {
      throw new RefusedException(
          "the ledger %s has %d entries, and the %s keeps no more than %d characters (some %d instances): expected fewer at the same time, or coordination.provider: dynamodb; no option overrides this"
              .formatted(
                  key.text(),
                  seen.ledger().entries().size(),
                  store.id(),
                  longestValue,
                  LedgerText.capacity(longestValue, "i-0123456789abcdef0".length())));
    }
    Optional<StoredRecord> written =
        seen.record().isPresent()
            ? store.replace(seen.record().get(), text)
            : store.create(key, text);
    return written.isPresent();
  }
}
