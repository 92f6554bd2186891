package io.ec2cluster.internal.os.text;

import com.google.common.base.Strings;
import java.util.List;

/** Formats rows of text as a table for people, with aligned columns two spaces apart. */
public final class TextTable {
  private static final String GAP = "  ";

  private TextTable() {}

  /**
   * The table as text. Each line ends with a line feed and has no trailing spaces.
   *
   * @param rows the rows; each must have as many cells as the first
   */
  public static String of(List<List<String>> rows) {
    int[] widths = widths(rows);
    StringBuilder text = new StringBuilder();
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int column = 0; column < row.size(); column++) {
        line.append(Strings.padEnd(row.get(column), widths[column], ' ')).append(GAP);
      }
      text.append(line.toString().stripTrailing()).append('\n');
    }
    return text.toString();
  }

  private static int[] widths(List<List<String>> rows) {
    int[] widths = new int[rows.isEmpty() ? 0 : rows.get(0).size()];
    for (List<String> row : rows) {
      for (int column = 0; column < row.size(); column++) {
        widths[column] = Math.max(widths[column], row.get(column).length());
      }
    }
    return widths;
  }
}
