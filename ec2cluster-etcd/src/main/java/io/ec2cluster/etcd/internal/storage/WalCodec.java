package io.ec2cluster.etcd.internal.storage;

import com.google.common.primitives.Longs;
import io.ec2cluster.etcd.internal.util.Protobuf;
import io.ec2cluster.host.OwnedFiles;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Reads or writes the records of one write-ahead log, in order. A record follows its length, is
 * padded to 8 bytes, and has a type (1), the CRC-32C of all content so far (2) and content (3). See
 * etcd, server/storage/wal: decoder.go.
 */
final class WalCodec {
  static final int ENTRY = 2;
  static final int STATE = 3;
  static final int CHECKSUM = 4;
  static final int SNAPSHOT = 5;

  private static final int SECTOR = 512;
  private static final long LENGTH_MASK = -1L >>> 8;

  /** The JDK's CRC32C cannot continue from the sum of files that etcd has deleted. */
  private static final int[] CRC_TABLE = IntStream.range(0, 256).map(WalCodec::remainder).toArray();

  private int checksum;

  /** Receives records. */
  interface Visitor {
    void accept(int type, byte[] content) throws IOException;
  }

  /** Reads a file. Only the last one may end in a torn write, which was never acknowledged. */
  void read(Path file, boolean last, Visitor visitor) throws IOException {
    try (InputStream in = new BufferedInputStream(OwnedFiles.input(file))) {
      long offset = 0;
      for (long frame = frame(in); frame != 0; frame = frame(in)) {
        long length = frame & LENGTH_MASK;
        int padding = frame < 0 ? (int) (frame >>> 56) & 7 : 0;
        offset += Long.BYTES;
        if (length > Integer.MAX_VALUE) {
          throw damaged(file, offset);
        }
        byte[] bytes = in.readNBytes((int) length);
        Optional<Protobuf> record = verified(bytes);
        if (record.isEmpty() || bytes.length < length) {
          if (last && (bytes.length < length || hasUnwrittenSector(bytes, offset))) {
            return;
          }
          throw damaged(file, offset);
        }
        visitor.accept((int) record.get().number(1), record.get().bytes(3));
        offset += length + in.readNBytes(padding).length;
      }
    }
  }

  void write(OutputStream out, int type, byte[] content) throws IOException {
    add(content);
    byte[] record =
        new Protobuf()
            .put(1, type)
            .put(2, Integer.toUnsignedLong(checksum))
            .put(3, content)
            .toBytes();
    int padding = -record.length & 7;
    long frame = record.length | (padding == 0 ? 0 : (0x80L | padding) << 56);
    out.write(Longs.toByteArray(Long.reverseBytes(frame)));
    out.write(record);
    out.write(new byte[padding]);
  }

  private static IOException damaged(Path file, long offset) {
    return new IOException("%s is damaged at byte %d".formatted(file.getFileName(), offset));
  }

  private static long frame(InputStream in) throws IOException {
    byte[] bytes = in.readNBytes(Long.BYTES);
    return bytes.length < Long.BYTES ? 0 : Long.reverseBytes(Longs.fromByteArray(bytes));
  }

  private Optional<Protobuf> verified(byte[] bytes) {
    try {
      Protobuf record = Protobuf.parse(bytes);
      if (record.number(1) == CHECKSUM && checksum == 0) {
        checksum = (int) record.number(2);
      }
      add(record.bytes(3));
      return checksum == (int) record.number(2) ? Optional.of(record) : Optional.empty();
    } catch (IOException malformed) {
      return Optional.empty();
    }
  }

  private static boolean hasUnwrittenSector(byte[] bytes, long offset) {
    for (int from = (int) -(offset % SECTOR); from < bytes.length; from += SECTOR) {
      if (IntStream.range(Math.max(0, from), Math.min(bytes.length, from + SECTOR))
          .allMatch(i -> bytes[i] == 0)) {
        return true;
      }
    }
    return false;
  }

  private void add(byte[] content) {
    int sum = ~checksum;
    for (byte next : content) {
      sum = CRC_TABLE[(sum ^ next) & 0xff] ^ (sum >>> 8);
    }
    checksum = ~sum;
  }

  private static int remainder(int value) {
    int rest = value;
    for (int bit = 0; bit < Byte.SIZE; bit++) {
      rest = (rest >>> 1) ^ ((rest & 1) == 0 ? 0 : 0x82f63b78);
    }
    return rest;
  }
}
