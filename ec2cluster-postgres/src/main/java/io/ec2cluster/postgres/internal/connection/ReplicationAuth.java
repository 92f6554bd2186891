package io.ec2cluster.postgres.internal.connection;

import io.ec2cluster.UsageException;
import io.ec2cluster.config.Secret;
import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.os.password.MembersPassword;
import io.ec2cluster.internal.os.password.Passwords;
import io.ec2cluster.postgres.PostgresSettings;
import io.ec2cluster.postgres.internal.format.SecondRole;
import java.util.List;
import java.util.Optional;

/**
 * How replicas authenticate. With a password: scram-sha-256 from loopback and the private networks.
 * Without a password nothing is opened, with two exceptions. The configuration may name another
 * method. And if the node's own address is a loopback address, the whole cluster is on this
 * machine: the replication user is then trusted, from loopback only.
 */
public final class ReplicationAuth {
  public static final String REFERENCE = "postgres.password";
  private static final String SETTING = "postgres.password-file";
  private static final String DEFAULT_FILE = "/etc/ec2cluster/postgres.password";
  private static final List<String> LOOPBACK = List.of("127.0.0.0/8", "::1/128");
  private static final List<String> PRIVATE =
      List.of(
          "127.0.0.0/8",
          "::1/128",
          "10.0.0.0/8",
          "172.16.0.0/12",
          "192.168.0.0/16",
          "100.64.0.0/10",
          "fc00::/7");

  private final PostgresSettings settings;
  private final Machine machine;
  private final boolean loopback;

  private final Passwords passwords;

  public ReplicationAuth(
      PostgresSettings settings, Machine machine, boolean loopback, Passwords passwords) {
    this.passwords = passwords;
    this.settings = settings;
    this.machine = machine;
    this.loopback = loopback;
  }

  /** The configured password, if there is one. The login in use may still have an earlier one. */
  public Optional<Secret> password() {
    return settings.password().isPresent()
        ? byReference().map(MembersPassword::kept)
        : MembersPassword.inFile(SETTING, settings.passwordFile(), machine.at(DEFAULT_FILE));
  }

  /** Whether there is a password. Never asks the store of one by reference. */
  public boolean hasPassword() {
    return settings.password().isPresent() || password().isPresent();
  }

  /**
   * The password by reference that its store has now; empty without a reference, during an outage,
   * or while it is that of another user.
   *
   * @throws UsageException if the reference cannot be used
   */
  public Optional<Secret> currentPassword() {
    return byReference().flatMap(MembersPassword::current);
  }

  /** Empty without a reference. */
  public Optional<MembersPassword> byReference() {
    return settings
        .password()
        .map(reference ->
            new MembersPassword(passwords, settings.replicationUser(), REFERENCE, reference));
  }

  /** Refuses a configuration with which no replica could ever connect. */
  public void require() {
    settings.password().ifPresent(reference -> passwords.kept(REFERENCE, reference));
    if (settings.manage() && method().isEmpty()) {
      throw new UsageException(
          ("there is no password for the replication user '%s': put one into %s (or the file "
                  + "that postgres.password-file names), the same on every node, readable by root alone; "
                  + "or set postgres.replication-auth to trust")
              .formatted(settings.replicationUser(), DEFAULT_FILE));
    }
  }

  /**
   * The lines of pg_hba.conf; empty if nothing says how replicas may connect.
   *
   * @param toMembers members that insist on TLS when they connect also insist on it when they are
   *     connected to
   */
  public List<String> hbaLines(TlsOptions toMembers) {
    boolean tls = toMembers.refusesPlainText();
    String user = settings.replicationUser();
    List<String> users =
        settings.password().isPresent() && settings.manage()
            ? List.of(user, SecondRole.of(user))
            : List.of(user);
    return method().stream()
        .flatMap(method ->
            users.stream().flatMap(each -> HbaFile.lines(each, networks(), method, tls).stream()))
        .toList();
  }

  private Optional<String> method() {
    return settings
        .replicationAuth()
        .or(() -> hasPassword() ? Optional.of("scram-sha-256") : Optional.empty())
        .or(() -> loopback ? Optional.of("trust") : Optional.empty());
  }

  private List<String> networks() {
    if (!settings.replicationFrom().isEmpty()) {
      return settings.replicationFrom();
    }
    boolean impliedTrust = settings.replicationAuth().isEmpty() && !hasPassword();
    return impliedTrust ? LOOPBACK : PRIVATE;
  }
}
