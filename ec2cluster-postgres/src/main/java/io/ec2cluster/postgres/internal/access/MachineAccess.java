package io.ec2cluster.postgres.internal.access;

/** Which roles can run programs or use files as the server's user. */
public final class MachineAccess {
  /**
   * Before this version a role with CREATEROLE can grant itself pg_execute_server_program
   * (documentation of 15, "Role Attributes").
   */
  public static final int SAFE_CREATEROLE = 16;

  /** From this version on ALTER SYSTEM can be granted, and some settings are shell commands. */
  private static final int GRANTS_ON_SETTINGS = 15;

  /** With REPLICATION a role can take a base backup, which has every file of the data directory. */
  private static final String CONDITION =
      """
      EXISTS (SELECT FROM pg_roles mighty WHERE pg_has_role(r.oid, mighty.oid, 'MEMBER')
        AND (mighty.rolsuper OR mighty.rolreplication OR mighty.rolcreaterole AND %s
          OR mighty.rolname IN ('pg_execute_server_program', 'pg_read_server_files', 'pg_write_server_files')
          OR EXISTS (SELECT FROM pg_proc p WHERE pronamespace = 'pg_catalog'::regnamespace
            AND proname IN ('pg_read_file', 'pg_read_binary_file', 'lo_import', 'lo_export', 'pg_file_write')
            AND proacl IS NOT NULL AND has_function_privilege(mighty.oid, p.oid, 'EXECUTE'))
          OR %s))
      """;

  private static final String ALTERS_SYSTEM =
      "EXISTS (SELECT FROM pg_parameter_acl WHERE has_parameter_privilege(mighty.oid, parname, 'ALTER SYSTEM'))";

  private MachineAccess() {}

  /** An SQL condition: the role {@code r} can, or can become one that can. */
  public static String condition(int version) {
    return CONDITION.formatted(
        version < SAFE_CREATEROLE, version >= GRANTS_ON_SETTINGS ? ALTERS_SYSTEM : "false");
  }
}
