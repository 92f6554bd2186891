package io.ec2cluster.etcd.internal.storage;

import io.ec2cluster.host.OwnedFiles;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Reads the small buckets of a bbolt database. A page has a header of 16 bytes, then an element of
 * 16 bytes for each child or key (bbolt, internal/common: page.go, meta.go).
 */
final class BoltFile {
  private static final int MAGIC = 0xED0CDAED;
  private static final int HEADER = 16;
  private static final int ELEMENT = 16;
  private static final int META = 56;
  private static final int BRANCH = 1;
  private static final int LEAF = 2;
  private static final int MOST_PAGES = 1000;
  private static final int LARGEST_VALUE = 1 << 16;

  private final FileChannel channel;
  private final int pageSize;
  private int pagesRead;

  /** A value, and its place in the file. */
  record Value(long offset, ByteBuffer bytes) {}

  private BoltFile(FileChannel channel) throws IOException {
    this.channel = channel;
    this.pageSize = read(HEADER, META).getInt(8);
  }

  /** The content of a bucket; empty if there is none. Each character of a key is one byte. */
  static Map<String, Value> bucket(Path file, String name) throws IOException {
    try (FileChannel channel = OwnedFiles.open(file)) {
      return new BoltFile(channel).bucket(name);
    } catch (IndexOutOfBoundsException tooShort) {
      throw new IOException("a damaged bucket", tooShort);
    }
  }

  private Map<String, Value> bucket(String name) throws IOException {
    Value bucket = below(rootPage() * pageSize).get(name);
    if (bucket == null) {
      return Map.of();
    }
    // A small bucket has its page inside its value.
    long page = bucket.bytes().getLong(0);
    return below(page == 0 ? bucket.offset() + HEADER : page * pageSize);
  }

  /** Of the two meta pages, the whole one with the later transaction counts. */
  private long rootPage() throws IOException {
    return Stream.of(
            read(HEADER, META + Long.BYTES), read((long) pageSize + HEADER, META + Long.BYTES))
        .filter(meta -> meta.getInt(0) == MAGIC && meta.getLong(META) == fnv1a(meta))
        .max(Comparator.comparingLong(meta -> meta.getLong(48)))
        .orElseThrow(() -> new IOException("it is damaged, or no database of etcd"))
        .getLong(16);
  }

  private Map<String, Value> below(long page) throws IOException {
    ByteBuffer header = read(page, HEADER);
    int kind = header.getShort(8);
    if ((kind != BRANCH && kind != LEAF) || ++pagesRead > MOST_PAGES) {
      throw new IOException("a damaged page at byte " + page);
    }
    Map<String, Value> values = new TreeMap<>();
    for (long i = 0; i < Short.toUnsignedInt(header.getShort(10)); i++) {
      long start = page + HEADER + i * ELEMENT;
      ByteBuffer element = read(start, ELEMENT);
      if (kind == BRANCH) {
        values.putAll(below(element.getLong(8) * pageSize));
      } else {
        long key = start + element.getInt(4);
        long value = key + element.getInt(8);
        values.put(
            StandardCharsets.ISO_8859_1.decode(read(key, element.getInt(8))).toString(),
            new Value(value, read(value, element.getInt(12))));
      }
    }
    return values;
  }

  private ByteBuffer read(long offset, int length) throws IOException {
    if (offset < 0 || length < 0 || length > LARGEST_VALUE) {
      throw new IOException("it is damaged, or no database of etcd");
    }
    ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
    while (bytes.hasRemaining()) {
      if (channel.read(bytes, offset + bytes.position()) < 0) {
        throw new EOFException("it ends before byte " + (offset + length));
      }
    }
    return bytes.flip();
  }

  private static long fnv1a(ByteBuffer meta) {
    long hash = 0xcbf29ce484222325L;
    for (int i = 0; i < META; i++) {
      hash = (hash ^ (meta.get(i) & 0xff)) * 0x100000001b3L;
    }
    return hash;
  }
}
