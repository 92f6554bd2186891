package io.ec2cluster.postgres.internal.replication;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.config.Secret;
import io.ec2cluster.postgres.internal.connection.PasswordVerifier;
import io.ec2cluster.postgres.internal.connection.ReplicationConnection;
import io.ec2cluster.postgres.internal.format.PassFile;
import io.ec2cluster.postgres.internal.format.SqlQuoting;
import io.ec2cluster.postgres.internal.format.SquattedRole;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.ServerState;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.sql.SQLException;
import java.util.Optional;

/**
 * The role with which replicas connect. It is tested as a replica would use it: by a connection to
 * this node's own address. The server gets the password as a SCRAM verifier, so that no log can
 * hold it.
 */
public final class ReplicationUser {
  private static final String WRONG_PASSWORD = "28P01";

  /** A role that a superuser has prepared has nobody who administers it. */
  private static final String ADMINISTERED =
      "NOT rolreplication AND r.oid IN (SELECT roleid FROM pg_auth_members WHERE admin_option)";

  private final Server server;

  public ReplicationUser(Server server) {
    this.server = server;
  }

  public Step step() {
    return Step.named("let replicas in")
        .description(
            "Make the role '"
                + server.settings().replicationUser()
                + "' with LOGIN and REPLICATION, and try it")
        .doneIf(() -> refusal().isEmpty())
        .action(this::ensure);
  }

  private void ensure(StepContext step) throws InterruptedException {
    if (server.auth().hbaLines(server.tls()).isEmpty()) {
      step.notDone(
          "replicas cannot connect as '"
              + server.settings().replicationUser()
              + "' ("
              + refusal().map(SQLException::getMessage).orElse("")
              + "), and there is no password to give it: set postgres.password-file or"
              + " postgres.replication-auth, then run init again");
      return;
    }
    server.sql().administer(statement(passwordToSet(step)));
    Optional<SQLException> refusal = refusal();
    if (refusal.isPresent()) {
      report(refusal.get(), step);
    }
  }

  private void report(SQLException refusal, StepContext step) {
    String message =
        "the replication user '%s' cannot connect to %s: %s"
            .formatted(
                server.settings().replicationUser(), server.ownAddress(), refusal.getMessage());
    if (WRONG_PASSWORD.equals(refusal.getSQLState()) && server.passwords().outage().isEmpty()) {
      throw new EnvironmentException(
          message + ". Its password was just set: another server may answer at that address",
          refusal);
    }
    step.notDone(
        message + ". Replicas will not be able to either, unless they come from elsewhere");
  }

  /** Why a replica would be refused now; empty if it would not be. */
  private Optional<SQLException> refusal() throws InterruptedException {
    try (ReplicationConnection connection = server.tryOpen(server.ownAddress())) {
      requireOwn(connection.identify());
      return Optional.empty();
    } catch (SQLException failure) {
      return Optional.of(failure);
    }
  }

  private void requireOwn(ReplicationConnection.Identity answering) throws InterruptedException {
    String own = ServerState.ask(server).map(ServerState::systemIdentifier).orElse("unknown");
    if (!answering.systemIdentifier().equals(own)) {
      throw new EnvironmentException(
          ("another server answers at %s: its system identifier is %s, that of %s is %s. Stop "
                  + "it, or choose another postgres.port")
              .formatted(
                  server.ownAddress(), answering.systemIdentifier(), server.data().path(), own));
    }
  }

  /** A kept copy of a password by reference is only given to a role that has none. */
  private Optional<Secret> passwordToSet(StepContext step) throws InterruptedException {
    if (!server.login().rotates()) {
      return server.auth().password();
    }
    MemberRoles roles = MemberRoles.ask(server);
    if (server.login().inUse().filter(roles::accepts).isPresent()) {
      return Optional.empty();
    }
    String user = server.settings().replicationUser();
    Optional<Secret> current = server.auth().currentPassword();
    Secret newest = current.or(server.auth()::password).orElseThrow();
    Optional<PassFile.Login> working = roles.with(newest);
    server.login().change(working.orElse(new PassFile.Login(user, newest)));
    if (working.isEmpty() && current.isEmpty() && roles.verifier(user).isPresent()) {
      step.notDone("'" + user + "' has another password than this node has kept, and keeps it");
      return Optional.empty();
    }
    return working.isPresent() ? Optional.empty() : Optional.of(newest);
  }

  /** CREATE ROLE has no IF NOT EXISTS. An existing role keeps its other attributes. */
  private String statement(Optional<Secret> newPassword) {
    String role = SqlQuoting.identifier(server.settings().replicationUser());
    String name = SqlQuoting.literal(server.settings().replicationUser());
    String password =
        newPassword
            .map(secret -> " PASSWORD " + SqlQuoting.literal(PasswordVerifier.of(secret)))
            .orElse("");
    return SquattedRole.renaming(server.settings().replicationUser(), ADMINISTERED)
        + ("SELECT 'CREATE ROLE ' || quote_ident(%s) WHERE NOT EXISTS (SELECT FROM pg_roles WHERE "
                + "rolname = %s) \\gexec\nALTER ROLE %s LOGIN REPLICATION%s;")
            .formatted(name, name, role, password);
  }
}
