package io.ec2cluster.postgres.internal.migration;

import static io.ec2cluster.postgres.internal.format.SqlQuoting.literal;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.postgres.internal.format.SqlQuoting;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** What a migration needs of one database of the writer. */
final class DatabaseRules {
  private static final String UNDEFINED_FUNCTION = "42883";
  private static final String LOOPBACK = "^(127[.]|::1$|localhost$)";
  private static final String OR_OFFLINE = ", or use --offline";

  /** A deferrable key is no replica identity (source, {@code RelationGetIndexList}). */
  private static final String WITHOUT_IDENTITY =
      """
      SELECT name FROM tab WHERE relpersistence = 'p' AND relreplident <> 'f' AND NOT EXISTS (
        SELECT FROM pg_index WHERE indrelid = tab.oid AND indimmediate AND indisvalid
          AND (relreplident = 'd' AND indisprimary OR relreplident = 'i' AND indisreplident))
      """;

  private static final String GENERATED_IDENTITY =
      """
      SELECT DISTINCT name FROM tab JOIN pg_attribute ON attrelid = tab.oid
      WHERE attgenerated <> '' AND NOT attisdropped AND (relreplident = 'f' OR EXISTS (
        SELECT FROM pg_index WHERE indrelid = tab.oid AND attnum = ANY (indkey)
          AND CASE relreplident WHEN 'i' THEN indisreplident ELSE indisprimary END))
      """;

  private static final String IDENTIFIED_BY_ALL =
      """
      SELECT name FROM tab WHERE relreplident = 'f'
        AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = tab.oid AND indisprimary AND indimmediate)
      """;

  /**
   * The tables in which an extension keeps its users' rows, and the condition that selects those.
   */
  private static final String EXTENSION_TABLES =
      """
      SELECT c.oid::regclass, condition FROM pg_extension, unnest(extconfig, extcondition) config (id, condition)
      JOIN pg_class c ON c.oid = id WHERE relkind = 'r'
      """;

  private static final String USER_OBJECTS =
      """
      SELECT name FROM rel WHERE NOT of_extension AND relkind IN ('r', 'p', 'v', 'm', 'S', 'f')
      UNION ALL SELECT p.oid::regprocedure::text FROM pg_proc p WHERE p.oid >= 16384 AND NOT EXISTS (
        SELECT FROM pg_depend WHERE classid = 'pg_proc'::regclass AND objid = p.oid AND deptype IN ('e', 'i'))
      UNION ALL SELECT 'large objects' WHERE EXISTS (TABLE pg_largeobject_metadata)
      """;

  private final Site site;
  private final Site target;
  private final String database;
  private final Problems problems;

  DatabaseRules(Sides sides, String database, Problems problems) {
    this.site = sides.writer();
    this.target = sides.target();
    this.database = database;
    this.problems = problems;
  }

  private void rule(String problem, String query, String remedy) throws InterruptedException {
    add(problem, site.column(database, Table.WITH + query), remedy);
  }

  private void add(String problem, List<String> names, String remedy) {
    problems.add(Problems.in(database) + problem, names, remedy);
  }

  void checkRights() throws InterruptedException {
    rule(
        "the source's user lacks the rights of these owners",
        """
        SELECT pg_get_userbyid(owner) FROM (
          SELECT datdba FROM pg_database WHERE datname = current_database()
          UNION SELECT relowner FROM rel WHERE NOT of_extension
          UNION SELECT nspowner FROM pg_namespace
            WHERE oid IN (SELECT relnamespace FROM rel) AND NOT has_schema_privilege(oid, 'USAGE')
        ) owners (owner) WHERE NOT pg_has_role(owner, 'USAGE')
        """,
        "Grant it these roles");
    rule(
        "row security would hide rows from the source's user",
        "SELECT name FROM tab WHERE row_security_active(oid)",
        "Give the user BYPASSRLS, or run ALTER TABLE ... NO FORCE ROW LEVEL SECURITY");
  }

  /** Whether this cluster can create the database's schema. */
  void checkSchemaFits() throws InterruptedException {
    List<String> extensions =
        new ArrayList<>(site.column(database, "SELECT extname FROM pg_extension"));
    add(
        "jobs would run on both servers",
        extensions.stream().filter("pg_cron"::equals).toList(),
        "Drop the extension, and schedule its jobs again after the switch");
    extensions.removeAll(
        target.column(Site.MAINTENANCE, "SELECT name FROM pg_available_extensions"));
    add(
        "this node lacks extensions",
        extensions,
        "Install their packages on every node, or drop them on the source");
    List<String> superusers =
        target.column(Site.MAINTENANCE, "SELECT rolname FROM pg_roles WHERE rolsuper");
    rule(
        "event triggers or foreign data wrappers belong to roles that are no superusers here",
        """
        SELECT name FROM (SELECT evtname, evtowner, tableoid, oid FROM pg_event_trigger
          UNION ALL SELECT fdwname, fdwowner, tableoid, oid FROM pg_foreign_data_wrapper) o (name, owner, catalog, id)
        WHERE pg_get_userbyid(owner) <> ALL (%s)
          AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = catalog AND objid = id AND deptype = 'e')
        """
            .formatted(SqlQuoting.array(superusers)),
        "Drop them on the source, and create them here after the switch");
    List<String> lacking = new ArrayList<>();
    for (String locale :
        site.column(
            database,
            "SELECT DISTINCT unnest(ARRAY[datcollate, datctype]) FROM pg_database WHERE datname = current_database()")) {
      if (!hasLocale(locale)) {
        lacking.add(locale);
      }
    }
    add(
        "this node lacks locales",
        lacking,
        "Generate them on every node, on Debian with 'apt-get install locales-all', and restart the servers");
  }

  /** pg_collation lists only the locales that were there at initdb, so the server has to try. */
  private boolean hasLocale(String locale) throws InterruptedException {
    try {
      target.execute(Site.MAINTENANCE, "SET LOCAL lc_monetary = " + literal(locale));
      return true;
    } catch (EnvironmentException failure) {
      if (String.valueOf(failure.getMessage()).contains("\"lc_monetary\"")) {
        return false;
      }
      throw failure;
    }
  }

  /** An empty database of that name, such as one of {@code postgres.databases}, is replaced. */
  void checkTargetIsFree() throws InterruptedException {
    if (target.has(database)) {
      add(
          "this cluster has a database of that name, which is not empty",
          target.column(database, Table.WITH + USER_OBJECTS),
          "Drop or rename it here");
    }
  }

  /**
   * A copy is read-only before it gets its first row. So a writable database with rows has taken
   * its place, or has been put to use.
   */
  void checkTargetIsACopy() throws InterruptedException {
    if (target.has(database) && !new Fence(target, database).isReadOnly()) {
      add(
          "this cluster's database would be dropped, but it is no read-only copy and has rows in",
          target.column(
              database, Table.WITH + "SELECT name FROM tab WHERE pg_relation_size(oid) > 0"),
          "Drop it yourself, or keep it with 'ec2cluster migrate abort'");
    }
  }

  /** Other writers and readers of the log, which no fence stops or takes along. */
  void checkOthers() throws InterruptedException {
    rule(
        "there are prepared transactions",
        "SELECT gid FROM pg_prepared_xacts WHERE database = current_database()",
        "Commit them or roll them back");
    rule(
        "other logical slots would stay behind",
        "SELECT slot_name FROM pg_replication_slots WHERE database = current_database() AND NOT "
            + ServerRules.OUR_SLOT,
        "Stop their readers and drop them");
    rule(
        "other subscriptions would go on writing there",
        "SELECT subname FROM pg_subscription JOIN pg_database d ON d.oid = subdbid WHERE datname = current_database() AND NOT starts_with(subname, '"
            + Migration.PREFIX
            + "')",
        "Drop them, and create them again after the switch");
  }

  void checkOtherMigrations(String ownName) throws InterruptedException {
    rule(
        "another migration uses it",
        "SELECT pubname FROM pg_publication WHERE starts_with(pubname, '%s') AND pubname <> %s"
            .formatted(Migration.PREFIX, literal(ownName)),
        "End that one. If its cluster is gone, drop the publication, and the schema and slots that are named after it");
  }

  /**
   * Data that logical replication leaves out, and that can appear without a change of the schema.
   */
  void checkContents() throws InterruptedException {
    if (!site.rows(database, "SELECT 1 FROM pg_largeobject_metadata LIMIT 1").isEmpty()) {
      problems.add(
          Problems.in(database) + "large objects are not replicated",
          "Move them into bytea columns" + OR_OFFLINE);
    }
    List<String> filled = new ArrayList<>();
    for (List<String> row : site.rows(database, EXTENSION_TABLES)) {
      // The condition is SQL by the extension's author, which pg_dump uses in the same way.
      filled.addAll(
          site.column(
              database,
              "SELECT %s WHERE EXISTS (SELECT FROM %s %s)"
                  .formatted(literal(row.get(0)), row.get(0), row.get(1))));
    }
    add(
        "rows in the tables of extensions are not replicated",
        filled,
        "Delete them and add them again after the switch" + OR_OFFLINE);
  }

  void checkTables(List<Table> tables) throws InterruptedException {
    rule(
        "updates would fail on the source in tables without a primary key, or with a deferrable one",
        WITHOUT_IDENTITY,
        "Add a key, run ALTER TABLE ... REPLICA IDENTITY FULL" + OR_OFFLINE);
    rule(
        "generated columns are not replicated, and are part of a replica identity",
        GENERATED_IDENTITY,
        "Give these tables a key without them" + OR_OFFLINE);
    // From version 16 on a subscriber writes as the table's owner, and applies no policy.
    rule(
        "row security would keep the owners' replicated rows out",
        "SELECT name FROM tab WHERE relrowsecurity AND relforcerowsecurity AND relowner IN (SELECT oid FROM pg_roles WHERE NOT rolbypassrls)",
        "Run ALTER TABLE ... NO FORCE ROW LEVEL SECURITY for the move" + OR_OFFLINE);
    rule(
        "unlogged tables are not replicated",
        "SELECT name FROM tab WHERE relpersistence = 'u'",
        "Run ALTER TABLE ... SET LOGGED" + OR_OFFLINE);
    rule(
        "triggers would fire again for replicated rows",
        "SELECT format('%I on %s', tgname, name) FROM pg_trigger JOIN tab ON tab.oid = tgrelid WHERE tgenabled IN ('A', 'R')",
        "Make them ordinary with ALTER TABLE ... ENABLE TRIGGER" + OR_OFFLINE);
    Set<String> keyless = Set.copyOf(site.column(database, Table.WITH + IDENTIFIED_BY_ALL));
    List<String> incomparable = new ArrayList<>();
    for (Table table : tables) {
      if (keyless.contains(table.name()) && !isComparable(table)) {
        incomparable.add(table.name());
      }
    }
    add(
        "tables with REPLICA IDENTITY FULL have a column without equality, such as json",
        incomparable,
        "Add a primary key" + OR_OFFLINE);
  }

  /**
   * DISTINCT needs the same operators as a subscriber that looks for a row. The table's type stands
   * in for it, because a plan would call the functions in its indexes.
   */
  private boolean isComparable(Table table) throws InterruptedException {
    try {
      if (!table.columns().isEmpty()) {
        site.execute(
            database,
            "SELECT DISTINCT %s FROM (SELECT (NULL::%s).*) t WHERE false"
                .formatted(table.columns(), table.name()));
      }
      return true;
    } catch (EnvironmentException failure) {
      if (failure.getCause() instanceof SQLException cause
          && UNDEFINED_FUNCTION.equals(cause.getSQLState())) {
        return false;
      }
      throw failure;
    }
  }

  /**
   * Refuses only if no line can match, because the source's address as this cluster sees it is not
   * known. A subscription counts as a connection to its database (documentation, "The pg_hba.conf
   * File").
   *
   * @param ownHost the address at which the source would connect
   */
  void checkWayBack(String ownHost) throws InterruptedException {
    boolean admitted =
        target.holds(
            """
            EXISTS (SELECT FROM pg_hba_file_rules, unnest(database) db, unnest(user_name) login
              WHERE starts_with(type, 'host') AND auth_method IN ('trust', 'password', 'md5', 'scram-sha-256')
                AND (db IN ('all', %1$s) OR starts_with(db, '/'))
                AND (login IN ('all', '%2$s', '+%2$s') OR starts_with(login, '/'))
                AND (address !~ '%4$s' OR %3$s ~ '%4$s'))
            """
                .formatted(literal(database), Migration.PREFIX, literal(ownHost), LOOPBACK));
    if (!admitted) {
      problems.add(
          Problems.in(database) + "no line of this cluster's pg_hba.conf lets the source follow it",
          "Add 'host all %s ADDRESS scram-sha-256' with the source's addresses to postgres.hba"
              .formatted(Migration.PREFIX));
    }
  }

  /**
   * The servers open a subscription's sessions themselves, so these take the role that the database
   * or the user has as its default.
   */
  void checkDefaultRole() throws InterruptedException {
    rule(
        "replication would lose its rights by the default settings",
        """
        SELECT setting FROM pg_db_role_setting, unnest(setconfig) setting
        WHERE setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))
          AND (setrole = 0 OR pg_get_userbyid(setrole) = session_user)
          AND setting IN (SELECT 'role=' || rolname FROM pg_roles WHERE NOT pg_has_role(oid, session_user, 'USAGE'))
        """,
        "Remove them with ALTER DATABASE or ALTER ROLE ... RESET role, and set them for the applications' roles instead"
            + OR_OFFLINE);
  }

  /** A table is copied by one statement, and begun anew each time that it fails. */
  void checkTimeouts() throws InterruptedException {
    rule(
        "timeouts of the source's user would keep large tables from being copied",
        "SELECT name FROM pg_settings WHERE name IN ('statement_timeout', 'transaction_timeout') AND reset_val <> '0'",
        "Set them to 0 with ALTER ROLE ... SET");
  }
}
