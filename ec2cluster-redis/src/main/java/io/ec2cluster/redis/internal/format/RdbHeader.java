package io.ec2cluster.redis.internal.format;

import io.ec2cluster.host.OwnedFiles;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The beginning of an RDB file: a magic word, auxiliary fields, functions and data of modules, then
 * the databases that have keys (source, {@code rdb.h} and {@code rdbSaveRio}). In a primary's own
 * file, the fields include its replication id and offset at that moment.
 *
 * @param fields the auxiliary fields
 * @param hasKeys whether a database follows; also true if the rest cannot be read
 */
public record RdbHeader(Map<String, String> fields, boolean hasKeys) {
  private static final int FUNCTION = 0xF5;
  private static final int MODULE = 0xF7;
  private static final int AUX = 0xFA;
  private static final int END = 0xFF;
  private static final int NUMBER = 3;
  private static final int LOW_BITS = 0x3F;
  private static final int LONG_LENGTH = 0x81;
  private static final int LONGEST = 1 << 16;

  public RdbHeader {
    fields = Map.copyOf(fields);
  }

  /** Reads a file; empty if there is none or it is not an RDB file. */
  public static Optional<RdbHeader> read(Path file) {
    if (!Files.isRegularFile(file)) {
      return Optional.empty();
    }
    try (DataInputStream in =
        new DataInputStream(new BufferedInputStream(OwnedFiles.input(file)))) {
      byte[] magic = in.readNBytes(9);
      String word = new String(magic, StandardCharsets.US_ASCII);
      if (!word.startsWith("REDIS") && !word.startsWith("VALKEY")) {
        return Optional.empty();
      }
      return Optional.of(fields(in));
    } catch (EOFException cut) {
      return Optional.of(new RdbHeader(Map.of(), true));
    } catch (IOException unreadable) {
      throw OwnedFiles.failed("reading", file, unreadable);
    }
  }

  private static RdbHeader fields(DataInputStream in) throws IOException {
    Map<String, String> fields = new LinkedHashMap<>();
    while (true) {
      int code = in.readUnsignedByte();
      switch (code) {
        case AUX -> fields.put(text(in), text(in));
        case FUNCTION -> text(in);
        case MODULE -> skipModule(in);
        default -> {
          return new RdbHeader(fields, code != END);
        }
      }
    }
  }

  /** Reads a text, or a number that stands for one. Long and compressed texts are skipped. */
  private static String text(DataInputStream in) throws IOException {
    int first = in.readUnsignedByte();
    if (first >> 6 < NUMBER) {
      long length = length(first, in);
      if (length <= LONGEST) {
        return new String(in.readNBytes((int) length), StandardCharsets.UTF_8);
      }
      in.skipNBytes(length);
      return "";
    }
    return switch (first & LOW_BITS) {
      case 0 -> String.valueOf(in.readByte());
      case 1 -> String.valueOf(Short.reverseBytes(in.readShort()));
      case 2 -> String.valueOf(Integer.reverseBytes(in.readInt()));
      default -> {
        long compressed = length(in.readUnsignedByte(), in);
        length(in.readUnsignedByte(), in);
        in.skipNBytes(compressed);
        yield "";
      }
    };
  }

  private static long length(int first, DataInputStream in) throws IOException {
    return switch (first >> 6) {
      case 0 -> first & LOW_BITS;
      case 1 -> (first & LOW_BITS) * 256L + in.readUnsignedByte();
      default -> first == LONG_LENGTH ? in.readLong() : Integer.toUnsignedLong(in.readInt());
    };
  }

  /**
   * Skips the data that a module keeps beside the keys: its id, then values, each after its type.
   */
  private static void skipModule(DataInputStream in) throws IOException {
    length(in.readUnsignedByte(), in);
    long kind = length(in.readUnsignedByte(), in);
    while (kind != 0) {
      switch ((int) kind) {
        case 1, 2 -> length(in.readUnsignedByte(), in);
        case 3 -> in.skipNBytes(Float.BYTES);
        case 4 -> in.skipNBytes(Double.BYTES);
        default -> text(in);
      }
      kind = length(in.readUnsignedByte(), in);
    }
  }
}
