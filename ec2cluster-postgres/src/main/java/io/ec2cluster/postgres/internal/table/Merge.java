package io.ec2cluster.postgres.internal.table;

import static io.ec2cluster.postgres.internal.format.SqlQuoting.literal;

import io.ec2cluster.RefusedException;
import io.ec2cluster.postgres.internal.format.SqlQuoting;
import io.ec2cluster.spi.StepContext;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * The one transaction of {@code --merge}, for all tables. It stages the missing rows, chooses among
 * them, and only then writes. Of the rows that exist, it changes only emptied references to rows
 * that come back.
 */
final class Merge {
  /**
   * A replica's session still fires triggers and rules that are enabled ALWAYS or for replicas, and
   * skips the triggers that check deferrable keys (documentation, "ALTER TABLE"). Only for a table
   * with one of these, the merge takes a lock that makes the application wait.
   */
  private static final String SWITCH_TRIGGERS =
      """
      CREATE UNLOGGED TABLE ec2cluster_work.switched AS
        SELECT format('ALTER TABLE ONLY %%s %%s %%s %%I', relation::regclass, wanted, kind, name) AS during,
          format('ALTER TABLE ONLY %%s ENABLE %%s %%s %%I', relation::regclass, CASE state WHEN 'A' THEN 'ALWAYS' WHEN 'R' THEN 'REPLICA' END, kind, name) AS afterwards
        FROM (
          SELECT tgrelid, 'TRIGGER', tgname, tgenabled, CASE tgenabled WHEN 'O' THEN 'ENABLE ALWAYS' ELSE 'DISABLE' END
            FROM pg_trigger LEFT JOIN pg_constraint k ON k.oid = tgconstraint
            WHERE tgtype & 20 <> 0 AND CASE WHEN contype IN ('p', 'u', 'x') OR to_jsonb(k) @> '{"conperiod": true}'
              THEN tgenabled = 'O' ELSE tgenabled IN ('A', 'R') END
          UNION ALL SELECT ev_class, 'RULE', rulename, ev_enabled, 'DISABLE' FROM pg_rewrite WHERE ev_type IN ('2', '3') AND ev_enabled IN ('A', 'R')
        ) found (relation, kind, name, state, wanted) WHERE relation IN %s;
      SELECT during FROM ec2cluster_work.switched \\gexec
      """;

  /** Changes with the table's columns, partitions and constraints. */
  private static final String VERSION =
      """
      SELECT md5(string_agg(part, ' ' ORDER BY part)) FROM (
        SELECT oid::text FROM pg_constraint WHERE conrelid IN %1$s
        UNION ALL SELECT concat_ws(' ', attrelid, attnum, attname, atttypid) FROM pg_attribute WHERE attrelid IN %1$s) parts (part)
      """;

  /** The lock of any writer, which keeps the definition as it is. */
  private static final String LOCK =
      """
      LOCK %s IN ROW EXCLUSIVE MODE;
      SELECT ec2cluster_work.fail('a table was altered meanwhile', '40001') WHERE (%s) <> %s;
      """;

  private final Database database;
  private final Sandbox sandbox = Sandbox.begin();
  private final Selection selection = new Selection(sandbox);
  private final List<MergedTable> tables = new ArrayList<>();
  private final List<References> references = new ArrayList<>();
  private final List<String> leftOut = new ArrayList<>();
  private List<Database.Row> printed = List.of();

  private Merge(Database database) {
    this.database = database;
  }

  /** Merges the copies, and returns the merge once it is committed. */
  static Merge run(Database database, Map<SavedTable, CopySchema> copies, Instant time)
      throws InterruptedException {
    Merge merge = new Merge(database);
    for (Map.Entry<SavedTable, CopySchema> copy : copies.entrySet()) {
      merge.add(copy.getKey(), copy.getValue());
    }
    UnfinishedMerges unfinished = UnfinishedMerges.at(database, time);
    merge.stage(unfinished);
    merge.choose();
    merge.write();
    merge.commit(unfinished);
    return merge;
  }

  /** Says what has come back, and what has not. */
  void report(StepContext step) {
    leftOut.forEach(step::notDone);
    selection.report(printed, step);
  }

  /** A dependent that cannot be merged does not stop the others. */
  private void add(SavedTable saved, CopySchema schema) throws InterruptedException {
    Table then = saved.table();
    String version = VERSION.formatted(Table.treeOf(Table.oidOf(then.name())));
    String seen = database.texts(version).get(0);
    Optional<Table> found =
        saved.isDropped() ? Optional.empty() : Table.find(database, then.name());
    Optional<String> obstacle = saved.obstacle(found);
    if (obstacle.isPresent()) {
      if (saved.named()) {
        throw new RefusedException(
            "%s cannot be merged: %s".formatted(then.name(), obstacle.get()));
      }
      leftOut.add("not merged: %s: %s".formatted(then.name(), obstacle.get()));
      return;
    }
    Table today = found.orElse(then);
    ColumnPairs columns = ColumnPairs.of(then, today);
    Sandbox own =
        sandbox.forTable(
            database,
            List.of(today, then),
            saved.dropped().map(DroppedTables::referencedOwners).orElse(List.of()));
    selection.admit(own.actor());
    if (found.isPresent()) {
      sandbox.asSuperuser(LOCK.formatted(today.name(), version, literal(seen)));
    }
    tables.add(
        new MergedTable(
            tables.size() + 1,
            saved,
            schema,
            columns,
            found.isPresent() ? ForeignKey.of(database, today) : saved.foreignKeys(),
            own,
            Comparison.of(database, own, schema.copyOf(then), columns)));
  }

  private void stage(UnfinishedMerges unfinished) {
    forDropped(DroppedTables::create);
    for (MergedTable table : tables) {
      table.stageMissing();
      unfinished.stage(table);
      table.keys().forEach(key -> references.add(new References(key, table, tables, selection)));
    }
    tables.forEach(table -> sandbox.asSuperuser("ANALYZE " + table.staged() + ";"));
    references.forEach(References::linkStaged);
    selection.indexLinks();
    references.forEach(References::linkOrphans);
  }

  /**
   * A row that cannot come back anyway must not win a clash, so orphans go first, and again last.
   */
  private void choose() throws InterruptedException {
    List<MergedTable> dependents = tables.stream().filter(table -> !table.isNamed()).toList();
    if (!dependents.isEmpty()) {
      selection.reachFrom(tables.stream().map(MergedTable::origins).toList());
      dependents.forEach(table -> table.leaveOutUnrelated(selection));
    }
    selection.leaveOutOrphans();
    references.forEach(References::skipDoubtful);
    for (MergedTable table : tables) {
      if (!table.isDropped()) {
        Constraints.skipMisfits(database, table, selection);
      }
    }
    selection.leaveOutOrphans();
    references.forEach(References::emptyOrphans);
    selection.close();
  }

  private void write() {
    List<String> names = tables.stream().map(table -> table.today().name()).toList();
    sandbox.asSuperuser(
        SWITCH_TRIGGERS.formatted(
            Table.treeOf("unnest(" + SqlQuoting.array(names) + "::regclass[])")));
    sandbox.makePrivate("ec2cluster_work.switched");
    tables.forEach(table -> table.insert(selection));
    references.forEach(References::refill);
    sandbox.asSuperuser("SELECT afterwards FROM ec2cluster_work.switched \\gexec");
    forDropped(DroppedTables::index);
    forDropped(DroppedTables::attach);
    references.forEach(References::check);
    forDropped(DroppedTables::finish);
  }

  private void commit(UnfinishedMerges unfinished) throws InterruptedException {
    for (MergedTable table : tables) {
      table.keepSkipped(selection);
      unfinished.keep(
          table, table.saved().dependents().tables().stream().allMatch(this::takesPart));
    }
    selection.print();
    for (MergedTable table : tables) {
      Sequences sequences = table.saved().sequences();
      (table.isDropped() ? sequences.pastReferences(database) : sequences)
          .advance(sandbox, table.columns(), table.staged());
    }
    printed = sandbox.commit(database);
  }

  private boolean takesPart(String name) {
    return tables.stream().anyMatch(table -> table.saved().table().contains(name));
  }

  private void forDropped(BiConsumer<DroppedTables, Sandbox> step) {
    tables.forEach(table ->
        table.saved().dropped().ifPresent(dropped -> step.accept(dropped, table.sandbox())));
  }
}
