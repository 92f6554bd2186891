package io.ec2cluster.postgres.internal.migration;

import static io.ec2cluster.postgres.internal.format.SqlQuoting.literal;

import com.google.common.collect.Sets;
import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.spi.StepContext;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A database's publication, and the marker: a published row that is changed to learn when a
 * subscriber has everything before it. Both are copied with the schema, and so serve the way back.
 */
final class Publication {
  private static final String LOCK_NOT_AVAILABLE = "55P03";

  private final Site site;
  private final String name;
  private final String database;

  Publication(Site site, String name, String database) {
    this.site = site;
    this.name = name;
    this.database = database;
  }

  /**
   * Names the tables, because FOR ALL TABLES needs a superuser, and would make updates fail in a
   * later table without a key. Its locks, SHARE UPDATE EXCLUSIVE, hold up no write (source, {@code
   * OpenTableList}).
   */
  void create(List<String> tables) throws InterruptedException {
    site.execute(
        database,
        """
        SET LOCAL lock_timeout = '30s';
        CREATE SCHEMA %1$s;
        CREATE TABLE %1$s.marker (id int PRIMARY KEY, token bigint);
        INSERT INTO %1$s.marker VALUES (1, 0);
        CREATE PUBLICATION %1$s FOR TABLE %1$s.marker%2$s
        """
            .formatted(
                name,
                tables.stream().map(table -> ", ONLY " + table).collect(Collectors.joining())));
  }

  /**
   * The lock keeps writers out for a moment. Without it, older minor versions can go on treating
   * the table as unpublished if a transaction was writing to it (pgsql-hackers, "Fix data loss
   * during initial sync in logical replication", July 2024).
   */
  void add(List<String> tables) throws InterruptedException {
    for (String table : tables) {
      try {
        site.execute(
            database,
            "SET LOCAL lock_timeout = '3s'; LOCK TABLE ONLY %1$s IN SHARE ROW EXCLUSIVE MODE; ALTER PUBLICATION %2$s ADD TABLE ONLY %1$s"
                .formatted(table, name));
      } catch (EnvironmentException failure) {
        if (RemoteSite.hasState(failure, LOCK_NOT_AVAILABLE)) {
          throw new DeadlineException(
              Problems.in(database)
                  + "a long transaction on the source writes to %s. Repeat the command with --copy-again when it has ended: the source keeps its WAL meanwhile"
                      .formatted(table),
              failure);
        }
        throw failure;
      }
    }
  }

  void remove(List<String> tables) throws InterruptedException {
    for (String table : Sets.difference(Set.copyOf(tables), Set.copyOf(missingTables()))) {
      site.execute(
          database,
          "SET LOCAL lock_timeout = '30s'; ALTER PUBLICATION %s DROP TABLE ONLY %s"
              .formatted(name, table));
    }
  }

  /** The copy of the source's user could otherwise put its own code in the marker's place. */
  void takeOver() throws InterruptedException {
    site.execute(
        database,
        "ALTER SCHEMA %1$s OWNER TO CURRENT_USER; ALTER TABLE %1$s.marker OWNER TO CURRENT_USER"
            .formatted(name));
  }

  boolean exists() throws InterruptedException {
    return !site.rows(database, "SELECT 1 FROM pg_publication WHERE pubname = " + literal(name))
        .isEmpty();
  }

  /**
   * Needs no session in the database. pg_shdepend has the owner of every publication, unless that
   * is the first superuser, whose id is 10 (source, {@code shdepAddDependency}).
   */
  boolean mayExist() throws InterruptedException {
    return site.holds(
        """
        EXISTS (SELECT FROM pg_shdepend JOIN pg_database d ON d.oid = dbid
          WHERE datname = %s AND classid = 'pg_publication'::regclass)
        OR pg_get_userbyid(10) = current_user
        """
            .formatted(literal(database)));
  }

  void drop() throws InterruptedException {
    site.execute(database, dropping());
  }

  String dropping() {
    return "DROP PUBLICATION IF EXISTS %1$s; DROP TABLE IF EXISTS %1$s.marker; DROP SCHEMA IF EXISTS %1$s"
        .formatted(name);
  }

  List<String> missingTables() throws InterruptedException {
    return site.column(
        database,
        Table.WITH
            + "SELECT name FROM tab WHERE relpersistence = 'p' AND oid NOT IN (SELECT prrelid FROM pg_publication_rel JOIN pg_publication p ON p.oid = prpubid WHERE pubname = %s)"
                .formatted(literal(name)));
  }

  /**
   * Returns when the subscriber has all that was committed before this call. It applies
   * transactions in the order of their commits (documentation, "Logical Replication").
   */
  void awaitArrival(Site subscriber, TimeLimit limit, StepContext step)
      throws InterruptedException {
    Polling.await(
        limit,
        step,
        "see its lag in 'ec2cluster migrate status' and the errors in its log, then repeat the command",
        mark(subscriber, step));
  }

  /** Changes the marker. The probe tells whether that change has arrived. */
  Polling.Probe mark(Site subscriber, StepContext step) throws InterruptedException {
    String token = String.valueOf(step.time().now().toEpochMilli() ^ step.time().nanos());
    site.execute(database, "UPDATE %s.marker SET token = %s".formatted(name, token));
    String what =
        "%s has not caught up with %s in the database '%s'"
            .formatted(subscriber.name(), site.name(), database);
    String marker = "SELECT token FROM " + name + ".marker";
    return () ->
        subscriber.column(database, marker).contains(token) ? Optional.empty() : Optional.of(what);
  }
}
