package io.ec2cluster.postgres.internal.table;

import static io.ec2cluster.postgres.internal.format.SqlQuoting.literal;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.postgres.internal.format.SlotName;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.table.Database.StatementException;
import io.ec2cluster.spi.Backups.TableRequest;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Gets tables back: {@link #check} before the backup is restored, {@link #save} while it runs, and
 * then {@link #apply}. Each copy is a transaction, and the merge of all is another, so a merge that
 * is refused leaves the copies to work with. Not thread-safe.
 */
public final class TableRestore {
  private static final int ATTEMPTS = 10;
  private static final Duration PAUSE = Duration.ofSeconds(3);

  private static final String MIGRATIONS =
      """
      SELECT pubname FROM pg_publication WHERE starts_with(pubname, %1$s)
      UNION SELECT subname FROM pg_subscription JOIN pg_database d ON d.oid = subdbid
        WHERE datname = current_database() AND starts_with(subname, %1$s)
      """
          .formatted(literal(SlotName.OF_MIGRATION));

  /** A transaction that was prepared at that time would hold its locks for ever. */
  private static final String ROLL_BACK =
      "SELECT format('ROLLBACK PREPARED %L', gid) FROM pg_prepared_xacts WHERE database = current_database() \\gexec\n";

  private final Server primary;
  private final TableRequest request;
  private final StepContext step;
  private final List<String> advice = new ArrayList<>();
  private final List<SavedTable> saved = new ArrayList<>();
  private final Map<List<String>, CopySchema> schemas = new LinkedHashMap<>();

  public TableRestore(Server primary, TableRequest request, StepContext step) {
    this.primary = primary;
    this.request = request;
    this.step = step;
  }

  /** Refuses what can be told without the backup, and changes nothing. */
  public void check() throws InterruptedException {
    List<Database> databases =
        request.database().isPresent()
            ? List.of(target(request.database().get()))
            : Database.allOf(primary);
    List<TableSearch.Match> matches = new ArrayList<>();
    for (String table : request.tables()) {
      TableSearch.find(databases, table)
          .ifPresentOrElse(
              matches::add,
              () ->
                  step.progress(
                      "there is no table '%s' today. Unless it was dropped, check its name"
                          .formatted(table)));
    }
    TableSearch.requireOneDatabase(matches);
    if (!matches.isEmpty()) {
      requireNoMigration(matches.get(0).database());
    }
  }

  private Database target(String name) throws InterruptedException {
    List<String> names = Database.allOf(primary).stream().map(Database::name).toList();
    if (!names.contains(name)) {
      throw new UsageException(
          "--database: found '%s', expected one of the primary's: %s. If it was dropped, create it first, or get all of it with --into"
              .formatted(name, String.join(", ", names)));
    }
    return new Database(primary, name);
  }

  private static void requireNoMigration(Database database) throws InterruptedException {
    if (!database.rows(MIGRATIONS).isEmpty()) {
      throw new RefusedException(
          "the database %s is part of a migration, which a new table would spoil. End it with 'ec2cluster migrate abort' or 'finish', or use --into"
              .formatted(database.name()));
    }
  }

  /**
   * Reads the tables from a restored server, and writes their rows to files that the primary can
   * read. Their names begin with that of {@code file}.
   */
  public void save(Server restored, Path file) throws InterruptedException {
    save(
        Database.allOf(restored).stream()
            .filter(one -> request.database().map(one.name()::equals).orElse(true))
            .toList(),
        file);
  }

  void save(List<Database> restored, Path file) throws InterruptedException {
    List<TableSearch.Match> matches = new ArrayList<>();
    for (String name : request.tables()) {
      matches.add(TableSearch.find(restored, name).orElseThrow(() -> notFound(name)));
    }
    TableSearch.requireOneDatabase(matches);
    Database source = matches.get(0).database();
    Database target = target(request.database().orElse(source.name()));
    requireNoMigration(target);
    var _ = source.run(ROLL_BACK);
    TableChoice choice =
        TableChoice.of(source, matches.stream().map(TableSearch.Match::name).toList());
    if (request.withDependents()) {
      choice.addDependents(target, step::note);
    }
    for (Table table : choice.tables()) {
      step.progress("reading %s in the database %s".formatted(table.name(), source.name()));
      Path rows = file.resolveSibling(file.getFileName() + "-" + saved.size());
      saved.add(
          SavedTable.read(source, table, choice.isNamed(table), target, rows, request.merge()));
    }
  }

  private UsageException notFound(String name) {
    return new UsageException(
        "--table: found '%s', expected a table that %s had at %s. Check its name, or choose a time when it existed"
            .formatted(
                name,
                request.database().map("the database %s"::formatted).orElse("some database"),
                time()));
  }

  private String time() {
    return request.time().map(Instant::toString).orElse("the latest time");
  }

  /** Creates the copies, compares them, and merges them if that is asked for. */
  public void apply() throws InterruptedException {
    try {
      copyAndMerge();
    } catch (InterruptedException interrupted) {
      if (!schemas.isEmpty()) {
        step.note(
            "to remove the copies, in the database %s: %s".formatted(target().name(), removal()));
      }
      throw interrupted;
    }
  }

  private void copyAndMerge() throws InterruptedException {
    Instant time = request.time().orElseGet(step.time()::now);
    Map<SavedTable, CopySchema> copies = new LinkedHashMap<>();
    for (SavedTable table : saved) {
      copies.put(table, load(table, time));
    }
    try {
      for (Map.Entry<SavedTable, CopySchema> copy : copies.entrySet()) {
        patiently(() -> compare(copy.getKey(), copy.getValue())).forEach(step::note);
      }
      if (request.merge()) {
        step.progress("merging");
        patiently(() -> Merge.run(target(), copies, time)).report(step);
      }
    } catch (StatementException | RefusedException refused) {
      throw new RefusedException(
          "no table was changed: %s. The earlier rows are in %s, in the database %s: take what you need from there, then run %s"
              .formatted(refused.getMessage(), schemaNames(), target().name(), removal()));
    }
    if (request.merge()) {
      noteWhatIsLeft();
    } else {
      advice.add(
          "no table was changed. To bring back all missing rows of what --table names, also those deleted on purpose, repeat this with --merge");
    }
    adviseOfDependents();
    advice.add("when you no longer need the copy: " + removal());
  }

  private Database target() {
    return saved.get(0).target();
  }

  private String schemaNames() {
    return schemas.values().stream().map(CopySchema::name).collect(Collectors.joining(", "));
  }

  private String removal() {
    return "DROP SCHEMA " + schemaNames() + " CASCADE";
  }

  private void noteWhatIsLeft() throws InterruptedException {
    for (SavedTable table : saved.stream().filter(SavedTable::named).toList()) {
      table.dropped().ifPresent(dropped -> dropped.warnings().forEach(step::note));
      Optional<Table> merged = Table.find(target(), table.table().name());
      if (merged.isPresent()) {
        table.dependents().notes(Dependents.of(target(), merged.get())).forEach(step::note);
      }
    }
  }

  private void adviseOfDependents() {
    List<String> others =
        saved.stream()
            .flatMap(table -> table.dependents().tables().stream())
            .filter(name -> saved.stream().noneMatch(table -> table.table().contains(name)))
            .distinct()
            .toList();
    if (!request.withDependents() && !others.isEmpty()) {
      advice.add(
          "a DELETE may also have removed rows or emptied references in %s. To get those back, repeat this with --with-dependents%s"
              .formatted(
                  String.join(", ", others), request.merge() ? ", before you drop the copy" : ""));
    }
  }

  /** What a person may want to do after {@link #apply}. */
  public String advice() {
    return String.join("\n", advice);
  }

  private CopySchema load(SavedTable table, Instant time) throws InterruptedException {
    step.progress("copying the rows of %s to the primary".formatted(table.table().name()));
    try {
      return patiently(() -> table.rows().load(target(), time, schemas, step::note));
    } catch (StatementException refused) {
      throw new EnvironmentException(
          "the primary did not take the copy of %s: %s. No table was changed; with --into you can read the rows in a separate server%s"
              .formatted(
                  table.table().name(),
                  refused.getMessage(),
                  schemas.isEmpty() ? "" : ". To remove the other copies: " + removal()),
          refused);
    }
  }

  /** Says nothing about a dependent that has lost nothing. */
  private List<String> compare(SavedTable saved, CopySchema schema) throws InterruptedException {
    Table table = saved.table();
    String copy = schema.copyOf(table);
    step.progress("comparing the copy with today's " + table.name());
    List<String> notes = new ArrayList<>();
    notes.add(
        "%s as it was at %s is in %s, in the database %s"
            .formatted(table.name(), time(), copy, target().name()));
    Optional<Table> today = Table.find(target(), table.name());
    if (today.isEmpty()) {
      notes.add(
          "%d rows, all missing today: the table is gone"
              .formatted(Sandbox.number(target(), table, "SELECT count(*) FROM " + copy)));
      return notes;
    }
    ColumnPairs columns = ColumnPairs.of(table, today.get());
    Sandbox sandbox = Sandbox.begin(target(), List.of(today.get(), table), List.of());
    Comparison comparison = Comparison.of(target(), sandbox, copy, columns);
    Comparison.Counts counts = comparison.count(target(), saved.movedRows());
    notes.addAll(columns.changes());
    notes.add(
        comparison.hasKey()
            ? "%d rows: %d are missing today, and %d differ"
                .formatted(counts.rows(), counts.missing(), counts.differing())
            : "%d rows: %d are missing or differ today, and %d of today's are new or changed. Without a primary key, that cannot be told apart"
                .formatted(counts.rows(), counts.missing(), counts.newer()));
    return saved.named() || counts.missing() + counts.differing() > 0 ? notes : List.of();
  }

  /**
   * Repeats a transaction that has given way to the application's. A key refuses a row that a merge
   * has chosen if the application has written meanwhile, and the next attempt skips that row.
   */
  private <T> T patiently(Interruptible<T> transaction) throws InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        return transaction.get();
      } catch (StatementException failed) {
        if (attempt >= (failed.isTransient() ? ATTEMPTS : failed.isAboutKey() ? 3 : 1)) {
          throw failed;
        }
        step.progress(
            "another transaction is in the way, so this is tried again: " + failed.getMessage());
        step.time().sleep(PAUSE);
      }
    }
  }

  /** Rolls back what this run, or one that was killed, is doing on the primary. Thread-safe. */
  public void cancel() throws InterruptedException {
    Database.endSessions(primary);
  }
}
