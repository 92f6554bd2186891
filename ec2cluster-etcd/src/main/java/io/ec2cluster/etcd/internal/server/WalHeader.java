package io.ec2cluster.etcd.internal.server;

import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.etcd.internal.util.Protobuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;

/**
 * Reads the beginning of a file of etcd's write-ahead log. The file consists of records, each after
 * its length in 8 bytes. The second record holds the ids of the member and its cluster (etcd,
 * server/wal: encoder.go, record.proto, {@code Metadata}). The format is the same in 3.4 to 3.6.
 */
final class WalHeader {
  private static final int METADATA = 1;
  private static final int FIRST_RECORDS = 4;
  private static final int LARGEST_RECORD = 4096;
  private static final long LENGTH_MASK = 0x00ff_ffff_ffff_ffffL;
  private static final int PADDED = 0x80;
  private static final int PADDING_MASK = 0x07;

  private final ByteBuffer bytes;

  private WalHeader(byte[] bytes) {
    this.bytes = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  /**
   * The member and cluster of the log.
   *
   * @param bytes the beginning of the file
   * @throws IOException if it is not such a log
   */
  static DataDirectory.Identity identity(byte[] bytes) throws IOException {
    try {
      WalHeader head = new WalHeader(bytes);
      for (int i = 0; i < FIRST_RECORDS; i++) {
        Optional<DataDirectory.Identity> found = head.nextRecord();
        if (found.isPresent()) {
          return found.get();
        }
      }
    } catch (RuntimeException tooShort) {
      throw new IOException("the beginning of a write-ahead log is expected", tooShort);
    }
    throw new IOException("no metadata in the first " + FIRST_RECORDS + " records");
  }

  private Optional<DataDirectory.Identity> nextRecord() throws IOException {
    long field = bytes.getLong();
    long length = field & LENGTH_MASK;
    int top = (int) (field >>> 56);
    if (length <= 0 || length > LARGEST_RECORD) {
      throw new IOException("a record of " + length + " bytes");
    }
    byte[] record = new byte[(int) length];
    bytes.get(bytes.position(), record);
    int padding = (top & PADDED) != 0 ? top & PADDING_MASK : 0;
    bytes.position(bytes.position() + (int) length + padding);
    return metadata(Protobuf.parse(record));
  }

  /**
   * A record has a type (1) and content (3): here the ids of the member (1) and the cluster (2).
   */
  private static Optional<DataDirectory.Identity> metadata(Protobuf record) throws IOException {
    if (record.number(1) != METADATA || !record.fields().contains(3)) {
      return Optional.empty();
    }
    Protobuf ids = Protobuf.parse(record.bytes(3));
    return Optional.of(
        new DataDirectory.Identity(new EtcdId(ids.number(1)), new EtcdId(ids.number(2))));
  }
}
