package io.ec2cluster.postgres.internal.table;

import static io.ec2cluster.postgres.internal.format.SqlQuoting.literal;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The sequences of a restored table. None may hand out a number that has come back, and none goes
 * back.
 */
final class Sequences {
  /** Those that a column owns, as with serial and identity, and those that its default names. */
  private static final String OF_TABLE =
      """
      (SELECT refobjsubid AS attnum, objid AS id FROM pg_depend
          WHERE (classid, refclassid, refobjid) = ('pg_class'::regclass, 'pg_class'::regclass, %1$s::regclass)
        UNION SELECT adnum, refobjid FROM pg_attrdef d JOIN pg_depend ON (classid, objid, refclassid) = (d.tableoid, d.oid, 'pg_class'::regclass)
          WHERE adrelid = %1$s::regclass) used JOIN pg_sequence ON seqrelid = id
      """;

  private static final String READ =
      """
      SELECT DISTINCT attnum, pg_sequence_last_value(id) AS last, pg_relation_filenode(id) AS file FROM %s
      """;

  /**
   * Only a sequence with a new file was restarted or created anew (source, sequence.c). Any other
   * may just seem behind, because a recovery leaves a sequence up to 32 numbers ahead.
   */
  private static final String ADVANCE =
      """
      SELECT DISTINCT format('SELECT FROM %%s WHERE CASE WHEN (%%s - last_value::numeric) * %%s >= is_called::int THEN setval(%%1$L, %%2$s) IS NULL END',
          id::regclass, target, seqincrement)
        FROM %1$s JOIN pg_attribute a ON (a.attrelid, a.attnum) = (%2$s::regclass, used.attnum), LATERAL (
          SELECT CASE WHEN pg_relation_filenode(id) <> %5$d THEN %4$d WHEN NOT seqcycle THEN %6$s END) wanted (target)
        WHERE quote_ident(attname) = %3$s AND target BETWEEN seqmin AND seqmax \\gexec
      """;

  /**
   * For a sequence that setval has put back: the furthest number of its own among the merged rows.
   */
  private static final String FURTHEST =
      """
      (SELECT CASE WHEN seqincrement > 0 THEN max(%1$s) ELSE min(%1$s) END FROM ec2cluster_work.added
        WHERE (%2$d - %1$s::numeric) * seqincrement >= 0)
      """;

  private final List<Database.Row> values;

  private Sequences(List<Database.Row> values) {
    this.values = values;
  }

  static Sequences of(Database restored, Table table) throws InterruptedException {
    return new Sequences(
        restored.rows(READ.formatted(OF_TABLE.formatted(literal(table.name())))).stream()
            .filter(row -> !row.text("last").isEmpty())
            .toList());
  }

  /** Whether {@link #advance} needs the column in {@code ec2cluster_work.added}. */
  boolean use(ColumnPairs.Pair column) {
    return Set.of("smallint", "integer", "bigint").contains(column.today().bareType())
        && valuesOf(column).findAny().isPresent();
  }

  private Stream<Database.Row> valuesOf(ColumnPairs.Pair column) {
    return values.stream().filter(value -> value.number("attnum") == column.then().number());
  }

  /** Comes last, because no rollback undoes it. */
  void advance(Sandbox sandbox, ColumnPairs columns) {
    String table = literal(columns.today().name());
    for (ColumnPairs.Pair column : columns.pairs()) {
      for (Database.Row value : valuesOf(column).toList()) {
        long last = value.number("last");
        sandbox.asSuperuser(
            ADVANCE.formatted(
                OF_TABLE.formatted(table),
                table,
                literal(column.today().name()),
                last,
                value.number("file"),
                use(column) ? FURTHEST.formatted(Comparison.alias(column.today()), last) : "NULL"));
      }
    }
  }
}
