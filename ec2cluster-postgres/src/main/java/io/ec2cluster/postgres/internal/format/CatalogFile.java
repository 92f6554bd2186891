package io.ec2cluster.postgres.internal.format;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.OptionalLong;

/**
 * The file of a system catalog whose rows have object ids, read without a server (documentation,
 * "Database Page Layout"). Rows that were deleted count until they are vacuumed.
 */
public final class CatalogFile {
  private static final int PAGE = 8192;
  private static final int PD_LOWER = 12;
  private static final int PD_PAGESIZE_VERSION = 18;
  private static final int LAYOUT_VERSION = 4;
  private static final int PAGE_HEADER = 24;
  private static final int LP_NORMAL = 1;
  private static final int T_INFOMASK = 20;
  private static final int T_HOFF = 22;

  /** Up to version 11 the id ends the row's header; from 12 on it is the first column. */
  private static final int HEAP_HASOID = 0x0008;

  private CatalogFile() {}

  /** The highest id, 0 without rows. Empty if the content is not understood. */
  public static OptionalLong highestId(byte[] content) {
    // The bit fields of a row's pointer lie differently on other machines.
    if (content.length % PAGE != 0 || !ByteOrder.nativeOrder().equals(ByteOrder.LITTLE_ENDIAN)) {
      return OptionalLong.empty();
    }
    long highest = 0;
    for (int start = 0; start < content.length; start += PAGE) {
      OptionalLong id =
          highestId(ByteBuffer.wrap(content, start, PAGE).slice().order(ByteOrder.LITTLE_ENDIAN));
      if (id.isEmpty()) {
        return id;
      }
      highest = Math.max(highest, id.getAsLong());
    }
    return OptionalLong.of(highest);
  }

  private static OptionalLong highestId(ByteBuffer page) {
    int lower = Short.toUnsignedInt(page.getShort(PD_LOWER));
    // A page that was added and never written is all zeros.
    if (lower != 0 && page.getShort(PD_PAGESIZE_VERSION) != (PAGE | LAYOUT_VERSION)) {
      return OptionalLong.empty();
    }
    try {
      long highest = 0;
      for (int at = PAGE_HEADER; at < lower; at += Integer.BYTES) {
        int pointer = page.getInt(at);
        if (((pointer >> 15) & 3) == LP_NORMAL) {
          highest = Math.max(highest, id(page, pointer & 0x7fff));
        }
      }
      return OptionalLong.of(highest);
    } catch (IndexOutOfBoundsException damaged) {
      return OptionalLong.empty();
    }
  }

  private static long id(ByteBuffer page, int row) {
    int columns = row + Byte.toUnsignedInt(page.get(row + T_HOFF));
    boolean inHeader = (page.getShort(row + T_INFOMASK) & HEAP_HASOID) != 0;
    return Integer.toUnsignedLong(page.getInt(inHeader ? columns - Integer.BYTES : columns));
  }
}
