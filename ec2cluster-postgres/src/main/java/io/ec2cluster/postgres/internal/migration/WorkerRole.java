package io.ec2cluster.postgres.internal.migration;

import static io.ec2cluster.postgres.internal.format.SqlQuoting.identifier;
import static io.ec2cluster.postgres.internal.format.SqlQuoting.literal;

import io.ec2cluster.postgres.internal.access.RolesWithShellAccess;
import java.util.stream.Collectors;

/**
 * The owner of a subscription that runs users' functions. Before version 16 a subscription writes
 * as its own owner (documentation, "Logical Replication", "Security"), who has to be a superuser
 * only at the moment when it gets the subscription. This role then keeps the rights of the tables'
 * owners.
 */
final class WorkerRole {
  private static final int WRITES_AS_TABLES_OWNER = 16;

  private static final String CREATE =
      """
      BEGIN
        IF to_regrole('%1$s') IS NULL THEN CREATE ROLE %1$s LOGIN BYPASSRLS; END IF;
        ALTER ROLE %1$s SUPERUSER; ALTER SUBSCRIPTION %1$s OWNER TO %1$s; ALTER ROLE %1$s NOSUPERUSER;
        ALTER ROLE %1$s SET array_nulls = on; ALTER ROLE %1$s SET xmloption = content; ALTER ROLE %1$s SET role = none;
        EXECUTE 'ALTER ROLE %1$s SET client_encoding = ' || quote_literal(getdatabaseencoding());
        IF NOT has_database_privilege('%1$s', current_database(), 'CONNECT') THEN GRANT CONNECT ON DATABASE %2$s TO %1$s; END IF;
      END
      """;

  /** What no membership has given it, such as the rights to the marker. */
  private static final String LACKING =
      """
      WITH published AS (SELECT * FROM pg_class WHERE oid IN (SELECT prrelid FROM pg_publication_rel))
      SELECT 'USAGE ON SCHEMA ' || relnamespace::regnamespace FROM published WHERE NOT has_schema_privilege('%1$s', relnamespace, 'USAGE')
      UNION SELECT privilege || ' ON ' || oid::regclass FROM published, unnest('{SELECT,INSERT,UPDATE,DELETE,TRUNCATE}'::text[]) privilege
        WHERE NOT has_table_privilege('%1$s', oid, privilege)
      """;

  private final Site site;
  private final String database;
  private final String name;

  /** The role has the name of its subscription. */
  WorkerRole(Site site, String database, String name) {
    this.site = site;
    this.database = database;
    this.name = name;
  }

  /** Gives it the subscription where that is needed, or brings its rights up to date. */
  void useFor(OwnersCode code) throws InterruptedException {
    int version = site.version();
    if (version >= WRITES_AS_TABLES_OWNER
        || (code.isEmpty() && site.holds("to_regrole('" + name + "') IS NULL"))) {
      return;
    }
    site.execute(database, "DO " + literal(CREATE.formatted(name, identifier(database))));
    grant(
        Table.WITH
            + "SELECT oid::regrole FROM pg_roles r WHERE oid IN (SELECT relowner FROM tab) AND NOT starts_with(rolname, 'pg_') AND NOT ("
            + RolesWithShellAccess.condition(version)
            + ")");
    grant(LACKING.formatted(name));
  }

  /** Earlier minor versions apply a connection limit to workers too (release notes of 15.11). */
  boolean passesFence() throws InterruptedException {
    return site.holds(
        "current_setting('server_version_num')::int <@ ANY (ARRAY[int4range(130019, 140000), int4range(140016, 150000), int4range(150011, NULL)])");
  }

  private void grant(String query) throws InterruptedException {
    site.execute(
        database,
        site.column(database, query).stream()
            .map(what -> "GRANT " + what + " TO " + name)
            .collect(Collectors.joining(";\n")));
  }

  /** The statement that removes it, after its subscription. */
  String dropping() {
    return "DO $$ BEGIN IF to_regrole('%1$s') IS NOT NULL THEN DROP OWNED BY %1$s; DROP ROLE %1$s; END IF; END $$"
        .formatted(name);
  }
}
