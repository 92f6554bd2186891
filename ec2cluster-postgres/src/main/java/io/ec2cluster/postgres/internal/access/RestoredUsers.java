package io.ec2cluster.postgres.internal.access;

import static io.ec2cluster.postgres.internal.format.SqlQuoting.identifier;
import static io.ec2cluster.postgres.internal.format.SqlQuoting.literal;

import io.ec2cluster.config.Secret;
import io.ec2cluster.internal.os.password.Passwords;
import io.ec2cluster.internal.plan.NestedStepContext;
import io.ec2cluster.postgres.PostgresSettings;
import io.ec2cluster.postgres.internal.connection.PasswordVerifier;
import io.ec2cluster.postgres.internal.format.PassFile;
import io.ec2cluster.postgres.internal.format.UserMarks;
import io.ec2cluster.postgres.internal.server.LastWorkingSettings;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.StepContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Gives restored data today's users, passwords and rights, while its server still listens nowhere.
 * The data has those of its own time, which may have been taken away since because they leaked.
 */
public final class RestoredUsers {
  private static final String VERIFIER =
      "SELECT rolpassword FROM pg_authid WHERE rolname = %s AND rolpassword IS NOT NULL;";

  private static final String DECLARED =
      "SELECT rolname, rolcanlogin, coalesce(rolpassword, '-') FROM pg_authid r JOIN pg_auth_members ON member = r.oid WHERE roleid = to_regrole('%s') ORDER BY 1;"
          .formatted(UserMarks.OURS);

  private final Server restored;
  private final StepContext step;

  private RestoredUsers(Server restored, StepContext step) {
    this.restored = restored;
    this.step = step;
  }

  /** Refuses if the node's running server shows that a password file is out of date. */
  public static void requireKnown(Server node) throws InterruptedException {
    if (node.processes().postmaster().isPresent()
        && RoleAndDatabaseCatalog.find(node).isPresent()) {
      new PasswordFiles(node).requireKnown();
    }
  }

  /**
   * The node's note has the users and rights of its last reload. A running server also has their
   * passwords, and as a replica what a reload on the primary has changed.
   */
  public static Map<String, String> inForce(Server node) throws InterruptedException {
    Map<String, String> sources = new HashMap<>();
    sources.put("note", node.inUse().notedUsersAndRights());
    if (node.processes().postmaster().isPresent()
        && RoleAndDatabaseCatalog.find(node).isPresent()) {
      sources.put("server", node.sql().rows(DECLARED).toString());
    }
    return sources;
  }

  /** Changes the restored server. */
  public static void apply(Server restored, StepContext step) throws InterruptedException {
    if (!restored.settings().manage()) {
      return;
    }
    restored.inUse().use(LastWorkingSettings.Source.RELOADED);
    NestedStepContext.run(List.of(new RemovedUserLockout(restored).step()), step);
    RestoredUsers users = new RestoredUsers(restored, step);
    for (Map.Entry<String, PostgresSettings.User> user : restored.settings().users().entrySet()) {
      users.setPasswords(user.getKey(), user.getValue());
    }
    users.removeFormerPasswordsOfMembers();
    NestedStepContext.run(
        List.of(new Administrators(restored).step(), new DeclaredRoles(restored).step()), step);
  }

  /** A secret with alternating users has two roles, and may know the password of only one. */
  private void setPasswords(String name, PostgresSettings.User user) throws InterruptedException {
    Optional<Secret> password = new UserPasswords(restored).declared(name, user);
    if (password.isPresent() || user.password().isPresent()) {
      set(name, password, user);
    }
    String alternate = Passwords.alternate(name);
    Passwords passwords = restored.passwords();
    if (user.password().flatMap(passwords::owner).isPresent()
        && !restored.settings().users().containsKey(alternate)) {
      set(
          alternate,
          passwords.keptOf(alternate, UserPasswords.setting(name), user.password().get()),
          user);
    }
  }

  /** The start of the primary gives the members' role today's password. */
  private void removeFormerPasswordsOfMembers() throws InterruptedException {
    List<Secret> known =
        Stream.concat(
                restored.auth().password().stream(),
                restored.login().inUse().map(PassFile.Login::password).stream())
            .toList();
    for (String role : restored.login().roles()) {
      Optional<String> stored = verifier(role);
      if (!known.isEmpty()
          && stored.isPresent()
          && known.stream().noneMatch(one -> PasswordVerifier.matches(stored.get(), role, one))) {
        alter(role, Optional.empty());
      }
    }
  }

  /** Only replaces a password. A role that is missing or has none gets one as usual, later. */
  private void set(String role, Optional<Secret> password, PostgresSettings.User user)
      throws InterruptedException {
    Optional<String> stored = verifier(role);
    if (stored.isEmpty()
        || password.filter(one -> PasswordVerifier.matches(stored.get(), role, one)).isPresent()) {
      return;
    }
    if (user.password().isPresent() && isBarred(role)) {
      alter(role, Optional.empty());
      step.notDone(
          "the user '%s' has lost its restored password, and gets none from the configuration, because it can run programs or use files on the nodes: set it with \\password in psql"
              .formatted(role));
    } else {
      alter(role, password);
      step.note("the password that the user '%s' had at that time no longer works".formatted(role));
    }
  }

  /** Whoever may change the cluster's configuration must not get a shell. */
  private boolean isBarred(String role) throws InterruptedException {
    return restored.context().settings().clusterConfig().isPresent()
        && !restored
            .sql()
            .rows(
                "SELECT 1 FROM pg_roles r WHERE rolname = %s AND %s;"
                    .formatted(literal(role), RolesWithShellAccess.undeclared(restored)))
            .isEmpty();
  }

  private Optional<String> verifier(String role) throws InterruptedException {
    return restored.sql().rows(VERIFIER.formatted(literal(role))).stream()
        .map(List::getFirst)
        .findFirst();
  }

  private void alter(String role, Optional<Secret> password) throws InterruptedException {
    restored
        .sql()
        .administer(
            "ALTER ROLE %s PASSWORD %s;"
                .formatted(
                    identifier(role),
                    password.map(one -> literal(PasswordVerifier.of(one))).orElse("NULL")));
  }
}
