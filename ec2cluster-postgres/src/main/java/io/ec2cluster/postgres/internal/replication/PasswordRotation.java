package io.ec2cluster.postgres.internal.replication;

import com.google.common.collect.Sets;
import io.ec2cluster.config.Secret;
import io.ec2cluster.internal.os.password.MembersPassword;
import io.ec2cluster.internal.os.password.PasswordRotations;
import io.ec2cluster.postgres.internal.connection.PasswordVerifier;
import io.ec2cluster.postgres.internal.connection.ServerConnection;
import io.ec2cluster.postgres.internal.format.Conninfo;
import io.ec2cluster.postgres.internal.format.PassFile.Login;
import io.ec2cluster.postgres.internal.format.SecondRole;
import io.ec2cluster.postgres.internal.format.SqlQuoting;
import io.ec2cluster.postgres.internal.format.SquattedRole;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.ServerState;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Changes the members' password while every login works. A role has one password, so:
 *
 * <ol>
 *   <li>the primary gives the new one to the {@linkplain SecondRole second role};
 *   <li>each member changes to that role, once all servers have replayed it and let it in;
 *   <li>when all have, the replication user gets the new password too, which ends the old one;
 *   <li>the members change back, and the second role is closed.
 * </ol>
 *
 * <p>Each run takes the next step by what the roles and sessions show, so any primary can go on. No
 * role is changed unless the store has just told the password.
 */
public final class PasswordRotation {
  private final Server server;
  private final PasswordRotations cluster;
  private final String first;
  private final String second;

  public PasswordRotation(Server server) {
    this.server = server;
    this.cluster = new PasswordRotations(server.context());
    this.first = server.settings().replicationUser();
    this.second = SecondRole.of(first);
  }

  /** No steps without {@code postgres.password}. */
  public List<Step> steps() {
    return server.settings().password().isEmpty()
        ? List.of()
        : List.of(
            Step.named("follow the members' password")
                .description(
                    "Read "
                        + server.settings().password().get()
                        + ", and take the next step if it has changed")
                .check(PasswordRotations.doneIf(this::isSettled))
                .action(this::follow));
  }

  private boolean isSettled() throws InterruptedException {
    Optional<Login> wanted =
        server.auth().currentPassword().map(password -> new Login(first, password));
    if (wanted.isEmpty() || !wanted.equals(server.login().inUse()) || !server.login().isWritten()) {
      return false;
    }
    if (!server.login().rotates()) {
      return true;
    }
    if (server.data().preparedRole() == Role.REPLICA) {
      return receiverUses(first);
    }
    MemberRoles roles = MemberRoles.ask(server);
    return roles.accepts(wanted.get())
        && roles.verifier(second).isEmpty()
        && cluster.isAnnounced(first, wanted.get().password());
  }

  private void follow(StepContext step) throws InterruptedException {
    Optional<Secret> current = server.auth().currentPassword();
    server.passwords().outage().ifPresent(step::notDone);
    server.auth().byReference().flatMap(MembersPassword::mismatch).ifPresent(step::notDone);
    server.login().write();
    Optional<ServerState> state =
        server.login().rotates() ? ServerState.reply(server).answer() : Optional.empty();
    if (state.isEmpty()) {
      return;
    }
    if (state.get().inRecovery()) {
      current.ifPresent(password -> regainLogin(state.get(), password));
      changeLogin(current, MemberRoles.ask(server), step);
      changeReceiver(step);
      return;
    }
    MemberRoles roles = MemberRoles.ask(server);
    if (current.isPresent()) {
      roles = changeRoles(current.get(), roles, step) ? MemberRoles.ask(server) : roles;
      Optional<Login> newest = roles.with(current.get());
      if (newest.isPresent()) {
        cluster.announce(newest.get().user(), newest.get().password());
      }
    }
    changeLogin(current, roles, step);
  }

  /** Returns whether a role was changed. */
  private boolean changeRoles(Secret password, MemberRoles roles, StepContext step)
      throws InterruptedException {
    Optional<String> spare = roles.verifier(second);
    if (roles.accepts(new Login(first, password))) {
      return spare.isPresent() && allUse(first, roles, step) && close(step);
    }
    boolean isNew = !roles.accepts(new Login(second, password));
    if (spare.isPresent() && spare.equals(roles.verifier(first))) {
      // The password has changed again before the last step.
      return allUse(first, roles, step) && open(password, step);
    }
    if (spare.isPresent() && allUse(second, roles, step)) {
      server.sql().administer(setPassword(first, spare.get()));
      step.note("the members' old password has ended");
      return true;
    }
    return isNew && open(password, step);
  }

  /** The second role inherits the rights that a rewind needs. */
  private boolean open(Secret password, StepContext step) throws InterruptedException {
    server
        .sql()
        .administer(
            SquattedRole.renaming(second, "NOT rolreplication")
                + """
                SELECT 'CREATE ROLE ' || quote_ident(%1$s) WHERE to_regrole(quote_ident(%1$s)) IS NULL \\gexec
                GRANT %2$s TO %3$s;
                %4$s\
                """
                    .formatted(
                        SqlQuoting.literal(second),
                        SqlQuoting.identifier(first),
                        SqlQuoting.identifier(second),
                        setPassword(second, PasswordVerifier.of(password))));
    step.note("the members' password has changed: '" + second + "' has the new one");
    return true;
  }

  private boolean close(StepContext step) throws InterruptedException {
    server
        .sql()
        .administer(
            "ALTER ROLE %s NOLOGIN PASSWORD NULL;".formatted(SqlQuoting.identifier(second)));
    step.note("the change of the members' password is complete");
    return true;
  }

  private String setPassword(String role, String verifier) {
    return "BEGIN; ALTER ROLE %1$s LOGIN REPLICATION PASSWORD %2$s; COMMENT ON ROLE %1$s IS %3$s; COMMIT;"
        .formatted(
            SqlQuoting.identifier(role),
            SqlQuoting.literal(verifier),
            SqlQuoting.literal("ec2cluster set the password at " + server.context().time().now()));
  }

  /** A replica's receiver is the last of its connections to change, so it stands for all. */
  private boolean allUse(String role, MemberRoles roles, StepContext step) {
    Set<String> others = new TreeSet<>(roles.senders(role.equals(first) ? second : first));
    if (server.settings().streaming()) {
      others.addAll(Sets.difference(cluster.otherMembers().keySet(), roles.senders(role)));
    }
    if (!server.login().user().equals(role)) {
      others.add(server.instanceId());
    }
    if (!others.isEmpty()) {
      step.skipped(
          "the change of the members' password waits for %s to log in as '%s'"
              .formatted(String.join(", ", others), role));
    }
    return others.isEmpty();
  }

  private void changeLogin(Optional<Secret> current, MemberRoles roles, StepContext step) {
    Login own = server.login().inUse().orElseThrow();
    Optional<Login> next =
        current
            .flatMap(roles::with)
            .or(() -> roles.with(own.password()))
            .filter(login -> !login.equals(own));
    if (next.isEmpty()) {
      return;
    }
    // With a login that has ended, there is nothing to lose.
    Optional<String> obstacle =
        roles.accepts(own)
            ? findObstacle(next.get(), roles.stamp(next.get().user()))
            : Optional.empty();
    if (obstacle.isPresent()) {
      step.notDone("this node keeps its login as '%s': %s".formatted(own.user(), obstacle.get()));
      return;
    }
    server.login().change(next.get());
    step.note("this node now logs in as '" + next.get().user() + "'");
  }

  /** Any member may become the primary. It is asked with the present login first, which works. */
  private Optional<String> findObstacle(Login next, String stamp) {
    Set<String> hosts = new TreeSet<>(cluster.otherMembers().values());
    primaryHost().ifPresent(hosts::add);
    hosts.add(server.serverSettings().ownHost());
    int port = server.layout().port();
    for (String host : hosts) {
      try (ServerConnection member =
          ServerConnection.tryOpen(
              server.address(host, port), server.settings().connectTimeout().dividedBy(4))) {
        if (!member
            .tryRow(MemberRoles.STAMP.formatted(SqlQuoting.literal(next.user())))
            .equals(List.of(stamp))) {
          return Optional.of("the member at " + host + " has not replayed the new password yet");
        }
        server.tryOpen(server.address(host, port, Optional.of(next))).close();
      } catch (SQLException failure) {
        return Optional.of(
            "the member at %s %s: %s"
                .formatted(
                    host,
                    PrimaryConnectRetry.isRefusal(failure)
                        ? "refuses a login, and may need postgres.password and a reload"
                        : "cannot be asked",
                    failure.getMessage()));
      }
    }
    return Optional.empty();
  }

  private Optional<String> primaryHost() {
    return server.data().preparedRole() == Role.REPLICA
        ? new StandbyConfig(server).writtenHost()
        : Optional.empty();
  }

  /**
   * A replica that nobody waited for cannot replay the new password with a login that has ended.
   */
  private void regainLogin(ServerState state, Secret password) {
    if (state.sender().isEmpty() && new StandbyConfig(server).ownsConnection()) {
      primaryHost().ifPresent(host -> new PrimaryConnectRetry(server).regainLogin(host, password));
    }
  }

  /** From version 13 on the receiver connects anew after a reload; before, after a restart. */
  private void changeReceiver(StepContext step) throws InterruptedException {
    String user = server.login().user();
    if (receiverUses(user)) {
      return;
    }
    Map<String, String> values = new LinkedHashMap<>(server.config().ownedValues());
    values.computeIfPresent(
        StandbyConfig.CONNINFO, (name, old) -> Conninfo.parse(old).with("user", user).text());
    server.config().write(values, Role.REPLICA, true);
    server.control().reload();
    step.progress("the replica is told to connect to its primary as '" + user + "'");
  }

  /**
   * Also true if our file has no connection, or an empty one as on a standby cluster that only
   * reads an archive. The server is asked: a run may have been killed before its reload.
   */
  private boolean receiverUses(String user) throws InterruptedException {
    return server.config().ownedValues().getOrDefault(StandbyConfig.CONNINFO, "").isEmpty()
        || !new StandbyConfig(server).ownsConnection()
        || server.sql().probeOrFail("SHOW primary_conninfo;").stream()
            .anyMatch(row -> Conninfo.parse(row.get(0)).find("user").equals(Optional.of(user)));
  }
}
