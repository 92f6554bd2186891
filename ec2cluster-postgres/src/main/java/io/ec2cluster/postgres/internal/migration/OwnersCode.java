package io.ec2cluster.postgres.internal.migration;

import java.util.List;
import java.util.Optional;

/**
 * Finds the functions of users that the definitions of tables call. pg_restore runs them as the
 * superuser, and so does a subscription before version 16 (documentation, "Logical Replication",
 * "Security"). Whether their owners deserve that trust only the user can judge.
 */
final class OwnersCode {
  private static final String CALLED =
      """
      SELECT DISTINCT format('%s of %I', p.oid::regprocedure, rolname)
      FROM pg_depend d
        LEFT JOIN pg_operator o ON refclassid = 'pg_operator'::regclass AND o.oid = refobjid
        JOIN pg_proc p ON p.oid = CASE WHEN refclassid = 'pg_proc'::regclass THEN refobjid ELSE oprcode::oid END
        JOIN pg_roles r ON r.oid = proowner
      WHERE NOT rolsuper AND NOT prosecdef
        AND (classid IN ('pg_constraint'::regclass, 'pg_class'::regclass)
          OR classid = 'pg_attrdef'::regclass AND objid IN (SELECT f.oid FROM pg_attrdef f
            JOIN pg_attribute a ON (attrelid, attnum) = (adrelid, adnum) WHERE attgenerated <> ''))
      ORDER BY 1
      """;

  private OwnersCode() {}

  static Optional<String> findWarning(Site source, String database) throws InterruptedException {
    List<String> functions = source.column(database, CALLED);
    return functions.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Problems.in(database)
                + "constraints, indexes or generated columns call functions that the copy can run as this cluster's superuser: "
                + Problems.listed(functions)
                + ". Go on only if you trust their owners");
  }
}
