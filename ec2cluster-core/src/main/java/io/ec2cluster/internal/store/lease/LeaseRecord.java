package io.ec2cluster.internal.store.lease;

import io.ec2cluster.UsageException;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * The way to a lease's record. It names no type of {@code coordination}, which uses this package.
 *
 * @param key for messages
 * @param read as {@code RecordTable.read}
 * @param put as {@code RecordTable.put}
 */
public record LeaseRecord(
    String key, Supplier<Optional<Write>> read, BiConsumer<Optional<Write>, Write> put) {

  /** One state of the record, as in {@code StoredRecord}. */
  public record Write(String value, long version, String nonce) {}

  /** Refuses a table that cannot keep leases. */
  public static void requireHeartbeats(String table, boolean bearsThem) {
    if (!bearsThem) {
      throw new UsageException(
          "coordination: provider: found the "
              + table
              + ", which supports no heartbeats, and this needs leases; expected dynamodb (cloud: aws) or"
              + " local (cloud: local)");
    }
  }
}
