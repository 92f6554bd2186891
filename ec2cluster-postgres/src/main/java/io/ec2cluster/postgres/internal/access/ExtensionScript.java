package io.ec2cluster.postgres.internal.access;

import static io.ec2cluster.postgres.internal.format.SqlQuoting.identifier;
import static io.ec2cluster.postgres.internal.format.SqlQuoting.literal;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.postgres.internal.server.LocalSql;
import java.util.List;

/**
 * Creates an extension. Its script runs as the superuser and finds names in its own schema, where a
 * user's function may fit a call better than the one that was meant (documentation, "Security
 * Considerations for Extensions").
 */
final class ExtensionScript {
  /**
   * Whether the extension can be created elsewhere and moved, and the overloads that its script or
   * those of its missing prerequisites would see. Users may run a trusted script themselves.
   */
  private static final String RISK =
      """
      WITH RECURSIVE missing AS (
        SELECT v.* FROM pg_available_extension_versions v JOIN pg_available_extensions e USING (name)
        WHERE version = default_version AND installed_version IS NULL),
      needed AS (
        SELECT * FROM missing WHERE name = %s
        UNION SELECT missing.* FROM needed JOIN missing ON missing.name = ANY (needed.requires)),
      routine (title, name, space, owner) AS (
        SELECT oid::regprocedure::text, proname, pronamespace, proowner FROM pg_proc
        UNION ALL SELECT oid::regoperator::text, oprname, oprnamespace, oprowner FROM pg_operator),
      super AS (SELECT oid FROM pg_roles WHERE rolsuper)
      SELECT (SELECT bool_and(relocatable AND requires IS NULL) FROM needed), to_json(title)
      FROM routine JOIN pg_namespace n ON n.oid = space
      WHERE owner NOT IN (TABLE super) AND name IN (SELECT name FROM routine WHERE owner IN (TABLE super))
        AND EXISTS (SELECT FROM needed WHERE to_jsonb(needed) ->> 'trusted' IS DISTINCT FROM 'true'
          AND (nspname = coalesce(schema, 'public') OR requires IS NOT NULL AND nspname = 'public'
            OR space IN (SELECT extnamespace FROM pg_extension WHERE extname = ANY (requires))))
      ORDER BY title LIMIT 10;
      """;

  private static final String IN_PUBLIC =
      "SET search_path = public; CREATE EXTENSION IF NOT EXISTS %s CASCADE;";

  private static final String ELSEWHERE =
      """
      BEGIN;
      CREATE SCHEMA ec2cluster_extension;
      CREATE EXTENSION %1$s SCHEMA ec2cluster_extension;
      ALTER EXTENSION %1$s SET SCHEMA public;
      DROP SCHEMA ec2cluster_extension;
      COMMIT;
      """;

  private ExtensionScript() {}

  static void run(LocalSql sql, String database, String name) throws InterruptedException {
    List<List<String>> risks = sql.rowsIn(database, sql.options(), RISK.formatted(literal(name)));
    if (!risks.isEmpty() && !risks.get(0).get(0).equals("t")) {
      throw new EnvironmentException(
          "its script could run these functions or operators of users as the superuser: %s. Move them to another schema, or check them and run CREATE EXTENSION yourself"
              .formatted(String.join(", ", risks.stream().map(row -> row.get(1)).toList())));
    }
    sql.administerIn(
        database, (risks.isEmpty() ? IN_PUBLIC : ELSEWHERE).formatted(identifier(name)));
  }
}
