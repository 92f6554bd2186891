package io.ec2cluster.internal.os.text;

import java.util.List;

/** Formats numbers of bytes for people: {@code 0 B}, {@code 12 KiB}, {@code 1.5 GiB}. */
public final class Sizes {
  private static final long KIB = 1024;
  private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB");

  private Sizes() {}

  /** In the largest unit of which there is one, since nobody reads a lag byte by byte. */
  public static String text(long bytes) {
    int unit = 0;
    long size = bytes;
    while (size >= KIB && unit < UNITS.size() - 1) {
      size /= KIB;
      unit++;
    }
    long tenths = unit == 0 || size >= 10 ? 0 : (bytes >> (10 * (unit - 1))) % KIB * 10 / KIB;
    return size + (tenths == 0 ? "" : "." + tenths) + " " + UNITS.get(unit);
  }
}
