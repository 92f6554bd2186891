package io.ec2cluster.cli.internal.output;

import io.ec2cluster.internal.os.text.TextTable;
import java.util.ArrayList;
import java.util.List;

/** A table with left-aligned columns. Not thread-safe. */
public final class ColumnTable {
  private final List<List<String>> rows = new ArrayList<>();

  public ColumnTable(String... titles) {
    rows.add(List.of(titles));
  }

  /** Adds a row with one cell per column. An empty cell is shown as a dash. */
  public void row(String... cells) {
    rows.add(List.of(cells).stream().map(cell -> cell.isEmpty() ? "-" : cell).toList());
  }

  /** The table as text, one line per row. */
  public String text() {
    return TextTable.of(rows);
  }
}
