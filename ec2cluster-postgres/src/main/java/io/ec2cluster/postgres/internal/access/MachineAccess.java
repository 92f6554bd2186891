package io.ec2cluster.postgres.internal.access;

/** Which roles can run programs or use files as the server's user. */
public final class MachineAccess {
  /**
   * Before this version a role with CREATEROLE can grant itself pg_execute_server_program
   * (documentation of 15, "Role Attributes").
   */
  public static final int SAFE_CREATEROLE = 16;

  private static final String CONDITION =
      """
      EXISTS (SELECT FROM pg_roles mighty WHERE pg_has_role(r.oid, mighty.oid, 'MEMBER')
        AND (mighty.rolsuper
          OR mighty.rolcreaterole AND current_setting('server_version_num')::int / 10000 < %d
          OR mighty.rolname IN ('pg_execute_server_program', 'pg_read_server_files', 'pg_write_server_files')
          OR %s))
      """;

  private MachineAccess() {}

  /** An SQL condition: the role {@code r} can, or can become one that can. */
  static String condition() {
    return conditionOr("false");
  }

  /** The same, or {@code r} can become a role {@code mighty} that meets another condition. */
  public static String conditionOr(String other) {
    return CONDITION.formatted(SAFE_CREATEROLE, other);
  }
}
