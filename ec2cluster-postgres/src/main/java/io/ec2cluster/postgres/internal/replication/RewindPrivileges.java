package io.ec2cluster.postgres.internal.replication;

import com.google.common.collect.Streams;
import io.ec2cluster.postgres.internal.format.SqlQuoting;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Step;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rights that the replication user needs to rewind a former primary: four functions that read
 * files of the data directory, which a base backup hands out anyway (documentation, pg_rewind,
 * "Notes"). Grants are data, so every replica and every later primary has them.
 */
public final class RewindPrivileges {
  private static final List<String> FUNCTIONS =
      List.of(
          "pg_catalog.pg_ls_dir(text, boolean, boolean)",
          "pg_catalog.pg_stat_file(text, boolean)",
          "pg_catalog.pg_read_binary_file(text)",
          "pg_catalog.pg_read_binary_file(text, bigint, bigint, boolean)");

  /** By a grant of its own, because hardening guides revoke the one to PUBLIC. */
  private static final String MAY_CONNECT =
      " AND oid IN (SELECT grantee FROM pg_database, aclexplode(datacl)"
          + " WHERE datname = 'postgres' AND privilege_type = 'CONNECT')";

  /** From this version on a role can be allowed to request a checkpoint (release notes). */
  private static final int CHECKPOINT_ROLE = 15;

  private final Server server;

  public RewindPrivileges(Server server) {
    this.server = server;
  }

  public Step step() {
    return Step.named("let former primaries rewind")
        .description(
            "Let '"
                + server.settings().replicationUser()
                + "' read the files of the data directory, for pg_rewind")
        .doneIf(() -> areGranted())
        .action(step -> server.sql().administer(String.join("\n", statements())));
  }

  /** The statements, for users who manage their server themselves. */
  public List<String> statements() {
    String role = SqlQuoting.identifier(server.settings().replicationUser());
    Stream<String> checkpoint =
        mayCheckpoint() ? Stream.of("GRANT pg_checkpoint TO " + role + ";") : Stream.empty();
    return Streams.concat(
            Stream.of("GRANT CONNECT ON DATABASE postgres TO " + role + ";"),
            FUNCTIONS.stream()
                .map(function -> "GRANT EXECUTE ON FUNCTION " + function + " TO " + role + ";"),
            checkpoint)
        .toList();
  }

  private boolean areGranted() throws InterruptedException {
    String functions = condition("oid");
    String checkpoint = mayCheckpoint() ? " AND pg_has_role(oid, 'pg_checkpoint', 'MEMBER')" : "";
    return server
        .sql()
        .rowIfAnswered(
            "SELECT "
                + functions
                + checkpoint
                + MAY_CONNECT
                + " FROM pg_roles WHERE rolname = "
                + SqlQuoting.literal(server.settings().replicationUser())
                + ";")
        .equals(Optional.of(List.of("t")));
  }

  /** An SQL condition: whether a role may call all of these functions. */
  public static String condition(String role) {
    return FUNCTIONS.stream()
        .map(function -> "has_function_privilege(" + role + ", '" + function + "', 'EXECUTE')")
        .collect(Collectors.joining(" AND "));
  }

  private boolean mayCheckpoint() {
    return server.layout().version() >= CHECKPOINT_ROLE;
  }
}
