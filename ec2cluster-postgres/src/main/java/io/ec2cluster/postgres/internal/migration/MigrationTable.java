package io.ec2cluster.postgres.internal.migration;

import io.ec2cluster.RefusedException;
import io.ec2cluster.postgres.internal.format.SqlQuoting;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps the record of a migration in this cluster's database {@code postgres}. There it reaches the
 * replicas in order with the data that it describes. Only superusers can read it.
 */
final class MigrationTable {
  private static final String TABLE = Migration.PREFIX + ".record";

  /** A revision can be inserted only once, so a late write of a command that has given up fails. */
  private static final String WRITE =
      """
      CREATE SCHEMA %6$s %1$s;
      CREATE TABLE IF NOT EXISTS %2$s (revision bigint PRIMARY KEY, fields jsonb);
      REVOKE ALL ON SCHEMA %1$s FROM PUBLIC;
      ALTER TABLE %2$s ENABLE ROW LEVEL SECURITY;
      UPDATE %2$s SET fields = NULL WHERE fields IS NOT NULL;
      INSERT INTO %2$s VALUES (%3$d, jsonb_object(%4$s, %5$s))
      """;

  private final LocalSite target;

  MigrationTable(LocalSite target) {
    this.target = target;
  }

  Optional<Migration> find() throws InterruptedException {
    if (!hasSchema() || !target.holds("to_regclass('" + TABLE + "') IS NOT NULL")) {
      return Optional.empty();
    }
    Map<String, String> stored =
        target.pairs(
            Site.MAINTENANCE, "SELECT key, value FROM " + TABLE + ", jsonb_each_text(fields)");
    return Optional.of(new Migration(target.sourcePassword().unseal(stored)));
  }

  /**
   * Writes the next revision, unless somebody else has. Row security keeps pg_read_all_data out.
   */
  Migration write(Migration changed) throws InterruptedException {
    Migration next = changed.revised();
    Map<String, String> fields = target.sourcePassword().seal(next);
    target.executeUnrecorded(
        Site.MAINTENANCE,
        WRITE.formatted(
            Migration.PREFIX,
            TABLE,
            next.revision(),
            SqlQuoting.array(fields.keySet()),
            SqlQuoting.array(fields.values()),
            changed.revision() > 0 || hasSchema() ? "IF NOT EXISTS" : ""));
    return next;
  }

  /** Whoever may create schemas could otherwise read the passwords, or plant a view. */
  private boolean hasSchema() throws InterruptedException {
    List<List<String>> owners =
        target.rows(
            Site.MAINTENANCE,
            "SELECT rolname, rolsuper FROM pg_namespace JOIN pg_roles r ON r.oid = nspowner WHERE nspname = '%s'"
                .formatted(Migration.PREFIX));
    if (!owners.isEmpty() && !owners.get(0).get(1).equals("t")) {
      throw new RefusedException(
          "the schema %s in the database '%s' of %s belongs to '%s', expected a superuser: drop or rename it"
              .formatted(Migration.PREFIX, Site.MAINTENANCE, target.name(), owners.get(0).get(0)));
    }
    return !owners.isEmpty();
  }

  void delete() throws InterruptedException {
    target.execute(
        Site.MAINTENANCE,
        "DROP TABLE IF EXISTS %s; DROP SCHEMA IF EXISTS %s".formatted(TABLE, Migration.PREFIX));
  }
}
