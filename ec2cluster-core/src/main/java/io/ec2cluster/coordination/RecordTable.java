package io.ec2cluster.coordination;

import io.ec2cluster.dns.ChangeConflictException;
import java.time.Duration;
import java.util.Optional;

/**
 * A back end's storage for small records. Every change is conditional. Reads go to the
 * authoritative source and are as current as it can guarantee. Implementations retry transient
 * failures until their own deadline, and are safe for use by several threads and processes.
 *
 * <p>This interface is for back ends; to use records, take {@link RecordStore}, which handles lost
 * answers.
 */
public interface RecordTable {
  /** A description for messages, such as {@code DynamoDB table ec2cluster}. */
  String id();

  /** The maximum length of a value in characters. */
  int longestValue();

  /**
   * Whether the table can handle a heartbeat every few seconds from each of many nodes, which
   * leases need.
   */
  boolean bearsHeartBeats();

  /**
   * The same table for whoever would rather have no answer than a late one: each call ends within
   * about this time. A read that fails early may be repeated; a change is tried once. By default
   * the table as it is.
   */
  default RecordTable answeringWithin(Duration limit) {
    return this;
  }

  /**
   * Reads a record.
   *
   * @throws io.ec2cluster.EnvironmentException if it cannot be read; never returns empty in that
   *     case
   */
  Optional<StoredRecord> read(RecordKey key);

  /**
   * Writes a record.
   *
   * @param seen the record that must be there now, compared by version and nonce; empty if there
   *     must be none
   * @param next the record to write
   * @throws ChangeConflictException if the present record is another one, which may be the result
   *     of an earlier attempt of this call
   * @throws io.ec2cluster.EnvironmentException if the write was refused for another reason, or it
   *     is unknown whether it succeeded
   */
  void put(Optional<StoredRecord> seen, StoredRecord next);

  /**
   * Deletes a record.
   *
   * @param seen the record that must be there now, compared by version and nonce
   * @throws ChangeConflictException as {@link #put} does
   * @throws io.ec2cluster.EnvironmentException as {@link #put} does
   */
  void delete(StoredRecord seen);
}
