package io.ec2cluster.postgres.internal.migration;

import io.ec2cluster.config.DataSize;
import io.ec2cluster.internal.os.text.TextTable;
import io.ec2cluster.spi.Query;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The answer of {@code migrate status}.
 *
 * @param state where the migration stands
 * @param source the source's address
 * @param method how the data moves
 * @param databases the progress of each database
 * @param obstacles what would stop the next switch or the finish, each with its remedy
 * @param warnings what stops nothing, and may still need attention
 * @param rolesWithoutPassword the roles whose password the source did not show
 * @param differences what applications would find different; each is also an obstacle or a warning
 */
public record MigrationStatus(
    State state,
    Optional<String> source,
    Optional<Migration.Method> method,
    List<Database> databases,
    List<String> obstacles,
    List<String> warnings,
    List<String> rolesWithoutPassword,
    List<Difference> differences) {
  private static final int HAS_OBSTACLES = 10;
  private static final int NO_MIGRATION = 11;

  /** Where a migration stands. */
  public enum State {
    NONE,
    /** The source is the writer. */
    STARTED,
    /** A switch is running, or was interrupted. */
    SWITCHING,
    /** This cluster is the writer. */
    SWITCHED,
    ENDING
  }

  /**
   * One database. The numbers are missing if nothing is replicated, or a server did not answer.
   *
   * @param name its name
   * @param tables how many tables it has
   * @param copiedTables how many of them are copied
   * @param lagBytes how much of the writer's log the follower has not confirmed
   * @param comparedTables how many tables the next switch need not compare; missing before a {@code
   *     migrate compare}
   */
  public record Database(
      String name,
      Optional<Integer> tables,
      Optional<Integer> copiedTables,
      Optional<Long> lagBytes,
      Optional<Integer> comparedTables) {}

  static Query.Answer none() {
    return new Query.Answer(
        new MigrationStatus(
            State.NONE,
            Optional.empty(),
            Optional.empty(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of()),
        "this cluster has no migration\n",
        NO_MIGRATION);
  }

  static Query.Answer of(Sides sides) throws InterruptedException {
    Migration migration = sides.migration();
    boolean steady = migration.stage() == Migration.Stage.STEADY;
    boolean canSwitch =
        steady && (!migration.isSwitched() || migration.method() == Migration.Method.REVERSIBLE);
    Problems problems = canSwitch ? new SwitchObstacles(sides).all(false) : new Problems();
    List<Database> databases = new ArrayList<>();
    List<String> roles = new ArrayList<>();
    for (Migration.Copy copy : migration.copies()) {
      databases.add(
          new Database(
              copy.database(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty()));
      if (canSwitch
          && migration.method() != Migration.Method.OFFLINE
          && migration.baseline(copy).isPresent()) {
        problems.inquire(() -> databases.set(databases.size() - 1, progress(sides, copy)));
      }
    }
    if (canSwitch && !migration.isSwitched()) {
      problems.inquire(() -> roles.addAll(new Roles(sides).withoutPassword()));
    }
    List<String> warnings =
        new ArrayList<>(canSwitch ? new SwitchWarnings(sides).all() : List.of());
    if (migration.isSwitched()) {
      new FormerWriter(sides).check(problems).ifPresent(warnings::add);
    }
    List<Difference> differences =
        canSwitch ? ApplicationDifferences.find(sides, migration.databases(), problems) : List.of();
    differences.stream().filter(Difference::breaking).forEach(one -> problems.add(one.text()));
    differences.stream().filter(one -> !one.breaking()).forEach(one -> warnings.add(one.text()));
    if (steady && ClientRedirection.awaitProgram(migration)) {
      warnings.add(ClientRedirection.STILL_PAUSED);
    }
    List<String> obstacles = new ArrayList<>(steady ? List.of() : List.of(unfinished(migration)));
    obstacles.addAll(problems.all());
    MigrationStatus status =
        new MigrationStatus(
            state(migration),
            Optional.of(sides.source().endpoint().toString()),
            Optional.of(migration.method()),
            databases,
            obstacles,
            warnings,
            roles,
            differences);
    return new Query.Answer(
        status, status.text(canSwitch), status.obstacles().isEmpty() ? 0 : HAS_OBSTACLES);
  }

  private static Database progress(Sides sides, Migration.Copy copy) throws InterruptedException {
    SubscriptionLink link = sides.linkTo(sides.follower(), copy);
    SubscriptionLink.Slot slot = link.slot();
    Optional<SubscriptionLink.Progress> progress =
        sides.migration().isSwitched() ? Optional.empty() : Optional.of(link.progress());
    return new Database(
        copy.database(),
        progress.map(SubscriptionLink.Progress::tables),
        progress.map(SubscriptionLink.Progress::copied),
        slot.lost() ? Optional.empty() : Optional.of(slot.lag()),
        comparedTables(sides, copy.database()));
  }

  private static Optional<Integer> comparedTables(Sides sides, String database)
      throws InterruptedException {
    Optional<ComparisonRecord> record = ComparisonRecord.find(sides.follower(), database);
    return record.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Collections.frequency(
                record.get().remaining(HashedTable.all(sides.writer(), database)).values(),
                List.of()));
  }

  private static State state(Migration migration) {
    return switch (migration.stage()) {
      case STEADY -> migration.isSwitched() ? State.SWITCHED : State.STARTED;
      case FENCING, OPENING, TIDYING -> State.SWITCHING;
      case ENDING -> State.ENDING;
    };
  }

  /** Says which command has to be completed first. */
  static String unfinished(Migration migration) {
    boolean switched = migration.isSwitched();
    String command =
        switch (migration.stage()) {
          case ENDING -> switched ? "finish" : "abort";
          case FENCING -> switched ? "switch --back" : "switch";
          case STEADY, OPENING, TIDYING -> switched ? "switch" : "switch --back";
        };
    boolean blocked =
        migration.stage() == Migration.Stage.FENCING
            || migration.stage() == Migration.Stage.OPENING;
    return "'ec2cluster migrate %s' is running or was interrupted%s. Wait for it, or repeat it"
        .formatted(command, blocked ? ", and clients may be unable to write" : "");
  }

  private String text(boolean canSwitch) {
    List<List<String>> rows =
        new ArrayList<>(List.of(List.of("DATABASE", "TABLES COPIED", "LAG", "TABLES COMPARED")));
    for (Database database : databases) {
      rows.add(
          List.of(
              database.name(),
              database
                  .tables()
                  .map(all -> database.copiedTables().orElse(0) + " of " + all)
                  .orElse(state == State.SWITCHED ? "all" : "-"),
              database
                  .lagBytes()
                  .map(bytes -> new DataSize(Math.max(0, bytes)).rounded())
                  .orElse("-"),
              database.comparedTables().map(String::valueOf).orElse("-")));
    }
    StringBuilder text =
        new StringBuilder(headline()).append("\n\n").append(TextTable.of(rows)).append('\n');
    if (!rolesWithoutPassword.isEmpty()) {
      text.append("roles without a password here: ")
          .append(Problems.listed(rolesWithoutPassword))
          .append('\n');
    }
    warnings.forEach(warning -> text.append("warning: ").append(warning).append('\n'));
    obstacles.forEach(obstacle -> text.append("obstacle: ").append(obstacle).append('\n'));
    if (obstacles.isEmpty()) {
      text.append(
          !canSwitch
              ? "ready to finish\n"
              : state == State.SWITCHED
                  ? "ready to finish, or to switch back\n"
                  : "ready to switch\n");
    }
    return text.toString();
  }

  private String headline() {
    String other = "the source at " + source.orElse("");
    return switch (state) {
      case NONE, STARTED -> other + " takes the writes";
      case SWITCHING -> "switching between " + other + " and this cluster";
      case SWITCHED -> "this cluster takes the writes in place of " + other;
      case ENDING -> "ending the migration from " + other;
    };
  }
}
