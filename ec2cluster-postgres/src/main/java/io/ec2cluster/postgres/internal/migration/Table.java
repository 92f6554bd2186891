package io.ec2cluster.postgres.internal.migration;

import java.util.List;

/**
 * Finds the tables whose rows are replicated: no partitioned or unlogged table, and no part of an
 * extension.
 */
final class Table {
  /**
   * A condition on pg_namespace. No user's schema may begin with pg_ (documentation, "Schemas").
   */
  static final String IN_USER_SCHEMA =
      "NOT starts_with(nspname, 'pg_') AND nspname <> 'information_schema'";

  /**
   * The rows of pg_class in users' schemas as {@code rel}, and those of such tables as {@code tab}.
   */
  static final String WITH =
      """
      WITH rel AS (
        SELECT c.*, format('%I.%I', nspname, relname) AS name, EXISTS (SELECT FROM pg_depend
          WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e') AS of_extension
        FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
      """
          + ("WHERE "
              + IN_USER_SCHEMA
              + " AND NOT starts_with(nspname, '"
              + Migration.PREFIX
              + "')),\n")
          + "tab AS (SELECT * FROM rel WHERE relkind = 'r' AND NOT of_extension)\n";

  private Table() {}

  /** Their names with their schemas, quoted for SQL. */
  static List<String> all(Site site, String database) throws InterruptedException {
    return site.column(
        database, WITH + "SELECT name FROM tab WHERE relpersistence = 'p' ORDER BY name");
  }
}
