package io.ec2cluster.redis.internal.server;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.config.Secret;
import io.ec2cluster.internal.os.password.MembersPassword;
import io.ec2cluster.internal.os.password.PasswordRotations;
import io.ec2cluster.redis.RedisSettings;
import io.ec2cluster.redis.internal.connection.ServerConnection;
import io.ec2cluster.redis.internal.connection.ServerConnection.Address;
import io.ec2cluster.redis.internal.connection.ServerException;
import io.ec2cluster.redis.internal.connection.ServerException.Kind;
import io.ec2cluster.redis.internal.connection.SidePort;
import io.ec2cluster.redis.internal.format.AclUser;
import io.ec2cluster.redis.internal.format.ServerInfo;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Changes the members' password while every login works. A user may have several passwords, but
 * users are not replicated, so each node takes these steps by itself:
 *
 * <ol>
 *   <li>its server accepts the new password beside the old one;
 *   <li>it logs in with the new one, once all servers accept that;
 *   <li>its server ends the old one, once all members log in with the new one.
 * </ol>
 *
 * <p>Nothing is changed unless the store has just told the password.
 */
public final class PasswordRotation {
  private final Server server;
  private final PasswordRotations cluster;

  public PasswordRotation(Server server) {
    this.server = server;
    this.cluster = new PasswordRotations(server.context());
  }

  /** No steps without {@code redis.password}. */
  public List<Step> steps() {
    return server.settings().password().stream()
        .map(reference ->
            Step.named("follow the members' password")
                .description("Read " + reference + ", and take the next step if it has changed")
                .check(PasswordRotations.doneIf(this::isSettled))
                .action(this::follow))
        .toList();
  }

  private boolean isSettled() {
    Secret password = inUse();
    if (!server.access().currentPassword().equals(Optional.of(password))) {
      return false;
    }
    try (ServerConnection own = server.open()) {
      return uses(own, password)
          && hashes(own).size() == 1
          && (own.info().role() == Role.REPLICA
              || cluster.isAnnounced(server.settings().adminUser(), password));
    } catch (ServerException refused) {
      throw failed(refused);
    }
  }

  private void follow(StepContext step) throws InterruptedException {
    Optional<Secret> current = server.access().currentPassword();
    server.passwords().outage().ifPresent(step::notDone);
    server.access().byReference().flatMap(MembersPassword::mismatch).ifPresent(step::notDone);
    if (current.isEmpty()) {
      return;
    }
    Secret password = current.get();
    String hash = AclUser.hashRule(password);
    boolean changes = !password.equals(inUse());
    try (ServerConnection own = server.open()) {
      ServerInfo info = own.info();
      if (changes) {
        accept(Set.of(hash));
      }
      if (info.role() == Role.PRIMARY) {
        cluster.announce(server.settings().adminUser(), password);
      }
      if (changes
          && all(info, password, "to accept it", member -> hashes(member).contains(hash), step)) {
        server.login().change(password);
        step.note("this node now logs in with the members' new password");
      }
      if (!uses(own, inUse())) {
        own.ask("CONFIG", "SET", MemberLogin.MASTERAUTH, inUse().reveal());
      }
      if (password.equals(inUse())
          && hashes(own).size() > 1
          && all(info, password, "to log in with it", member -> uses(member, password), step)) {
        setHashes(old -> Set.of(hash));
        step.note("the members' old password has ended on this node");
      }
    } catch (ServerException refused) {
      throw failed(refused);
    }
  }

  private static EnvironmentException failed(ServerException refused) {
    return new EnvironmentException(
        "following redis.password (redis.admin-user needs +acl for that): " + refused.text(),
        refused);
  }

  private Secret inUse() {
    return server.access().password().orElseThrow();
  }

  /** A member's {@code masterauth} is the last of its logins to change, so it stands for all. */
  private static boolean uses(ServerConnection member, Secret password) throws ServerException {
    return member.setting(MemberLogin.MASTERAUTH).equals(Optional.of(password.reveal()));
  }

  private Set<String> hashes(ServerConnection member) throws ServerException {
    return member.users().stream()
        .filter(user -> user.name().equals(server.settings().adminUser()))
        .findFirst()
        .map(AclUser::hashes)
        .orElse(Set.of());
  }

  private interface Question {
    boolean holdsFor(ServerConnection member) throws ServerException;
  }

  /** Any member may become the primary, also one that is down now. */
  private boolean all(
      ServerInfo own, Secret newest, String what, Question question, StepContext step) {
    Set<String> hosts = new TreeSet<>(cluster.otherMembers().values());
    own.find("master_host").ifPresent(hosts::add);
    own.replicas().forEach(replica -> hosts.add(replica.host()));
    hosts.removeIf(host -> holds(host, newest, question));
    if (!hosts.isEmpty()) {
      step.skipped(
          "the members' password has changed, and this node waits for %s %s"
              .formatted(String.join(", ", hosts), what));
    }
    return hosts.isEmpty();
  }

  /** A member that has not waited for this node accepts only the newest password. */
  private boolean holds(String host, Secret newest, Question question) {
    for (Secret password : ImmutableSet.of(inUse(), newest)) {
      try (ServerConnection member = open(host, password)) {
        return question.holdsFor(member);
      } catch (ServerException failure) {
        if (failure.kind() != Kind.DENIED) {
          return false;
        }
      }
    }
    return false;
  }

  private ServerConnection open(String host, Secret password) throws ServerException {
    Address usual = server.address(host, server.layout().port());
    return SidePort.connect(
        new Address(host, usual.port(), usual.user(), Optional.of(password), usual.tls()),
        server.settings().connectTimeout());
  }

  /** A new node knows only the newest password, so it waits until the primary accepts that. */
  public void awaitPrimary(StepContext step) throws InterruptedException {
    if (server.settings().password().isPresent() && server.login().isNew()) {
      cluster.awaitAnnouncement(this::newest, step);
    }
  }

  private Secret newest() {
    return server.access().currentPassword().or(server.access()::configuredPassword).orElseThrow();
  }

  /** After the primary has refused the password in use: changes to the newest one if that works. */
  public boolean regainLogin(String primary) {
    if (server.settings().password().isEmpty() || newest().equals(inUse())) {
      return false;
    }
    Secret newest = newest();
    try {
      open(primary, newest).close();
    } catch (ServerException refused) {
      return false;
    }
    try {
      accept(Set.of(AclUser.hashRule(newest)));
    } catch (ServerException refused) {
      throw failed(refused);
    }
    server.login().change(newest);
    return true;
  }

  /**
   * In the middle of a change the others still log in with a password that a new node never saw.
   */
  public List<Step> stepsOfReplica(Supplier<Assignment> assignment) {
    return server.settings().password().stream()
        .map(reference ->
            Step.named("accept the primary's passwords")
                .description("Let the members in with each password that the primary accepts")
                .action(step -> acceptLike(assignment.get().primary().address())))
        .toList();
  }

  private void acceptLike(String host) {
    try (ServerConnection primary = open(host, inUse())) {
      accept(hashes(primary));
    } catch (ServerException refused) {
      throw failed(refused);
    }
  }

  private void accept(Set<String> hashes) throws ServerException {
    setHashes(old -> Sets.union(old, hashes));
  }

  /**
   * Changes the users that have the members' password. The file comes first, because the others
   * rely on what the server says, also after its restart. {@code requirepass} holds only one
   * password, so the default user gets a line, which overrides it.
   */
  private void setHashes(UnaryOperator<Set<String>> change) throws ServerException {
    AclFile file = new AclFile(server);
    for (AclUser user : members(file)) {
      AclUser changed = user.withHashes(ImmutableSet.copyOf(change.apply(user.hashes())));
      if (changed.hashes().equals(user.hashes())) {
        continue;
      }
      file.requireNotElsewhere("redis.password", user);
      file.put(List.of(changed));
      if (server.isRunning()) {
        try (ServerConnection own = server.open()) {
          own.setPasswords(changed);
        }
      }
    }
  }

  private List<AclUser> members(AclFile file) throws ServerException {
    List<AclUser> users = new ArrayList<>();
    if (server.isRunning()) {
      try (ServerConnection own = server.open()) {
        users.addAll(own.users());
      }
    } else {
      file.defined().forEach(line -> users.add(line.user()));
      if (users.stream().noneMatch(user -> user.name().equals(AclUser.DEFAULT))) {
        users.add(PasswordGuard.builtIn().lockedBy(inUse()));
      }
    }
    RedisSettings settings = server.settings();
    List<String> names =
        List.of(
            AclUser.DEFAULT,
            settings.adminUser(),
            settings.replicationUser().orElse(AclUser.DEFAULT));
    String hash = AclUser.hashRule(inUse());
    return users.stream()
        .filter(user -> names.contains(user.name()) && user.hashes().contains(hash))
        .toList();
  }
}
