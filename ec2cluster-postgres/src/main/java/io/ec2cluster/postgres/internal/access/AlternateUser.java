package io.ec2cluster.postgres.internal.access;

import io.ec2cluster.config.Secret;
import io.ec2cluster.internal.os.password.Passwords;
import io.ec2cluster.postgres.internal.connection.PasswordVerifier;
import io.ec2cluster.postgres.internal.format.SqlQuoting;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.StepContext;

/**
 * The second role of a user whose secret rotates with alternating users. AWS's rotation function
 * makes it a member of the first. A new or restored cluster lacks it, or has an earlier password.
 */
final class AlternateUser {
  /**
   * Reads a {@link Role}. Postgres would shorten a name of 64 bytes, perhaps to that of the first
   * role.
   */
  private static final String QUESTION =
      """
      SELECT clone.rolpassword, clone.oid IS NOT NULL,
        octet_length(%2$s) < 64
        AND (clone.oid IS NULL OR pg_has_role(clone.oid, main.oid, 'MEMBER'))
        AND NOT EXISTS (SELECT FROM pg_roles r WHERE r.oid IN (main.oid, clone.oid) AND %3$s)
      FROM pg_authid main LEFT JOIN pg_authid clone ON clone.rolname = %2$s WHERE main.rolname = %1$s;
      """;

  /** What it creates has to belong to the first role, or the next rotation would lose access. */
  private static final String CREATE =
      "BEGIN; CREATE ROLE %1$s LOGIN PASSWORD %2$s IN ROLE %3$s; ALTER ROLE %1$s SET role = %3$s; COMMIT;";

  private final Server server;
  private final String user;
  private final String name;

  private record Role(String verifier, boolean exists, boolean changeable) {}

  AlternateUser(Server server, String user) {
    this.server = server;
    this.user = user;
    this.name = Passwords.alternate(user);
  }

  /** Whether applications can log in with that password. */
  boolean hasPassword(Secret password) throws InterruptedException {
    return PasswordVerifier.matches(ask().verifier(), name, password) && !isLeftOutOfHba();
  }

  /** Creates the role if it is missing. */
  void setPassword(Secret password, StepContext step) throws InterruptedException {
    if (isLeftOutOfHba()) {
      step.notDone(
          "the secret of '%1$s' names '%2$s', which postgres.hba does not let in: write +%1$s there in place of %1$s"
              .formatted(user, name));
    }
    Role role = ask();
    if (PasswordVerifier.matches(role.verifier(), name, password)) {
      return;
    }
    if (!role.changeable()) {
      step.notDone(
          "the secret of '%1$s' names '%2$s': expected a member of '%1$s' that can run no programs and use no files on the nodes. Set its password with \\password in psql"
              .formatted(user, name));
      return;
    }
    String quoted = SqlQuoting.identifier(name);
    String verifier = SqlQuoting.literal(PasswordVerifier.of(password));
    server
        .sql()
        .administer(
            role.exists()
                ? "ALTER ROLE %s PASSWORD %s;".formatted(quoted, verifier)
                : CREATE.formatted(quoted, verifier, SqlQuoting.identifier(user)));
    if (!role.exists()) {
      // It needs the REPLICATION of its user, which no member inherits.
      new RemovedUserLockout(server).step().action().run(step);
    }
    step.note("the user '%s' has the new password, and '%s' keeps its own".formatted(name, user));
  }

  private boolean isLeftOutOfHba() {
    return isInHba(user) && !isInHba(name);
  }

  private boolean isInHba(String role) {
    return new HbaBlock(server).configured().stream().anyMatch(line -> line.mayName(role));
  }

  private Role ask() throws InterruptedException {
    return server
        .sql()
        .rows(
            QUESTION.formatted(
                SqlQuoting.literal(user),
                SqlQuoting.literal(name),
                RolesWithShellAccess.undeclared(server)))
        .stream()
        .map(row -> new Role(row.get(0), row.get(1).equals("t"), row.get(2).equals("t")))
        .findFirst()
        .orElseGet(() -> new Role("", false, false));
  }
}
