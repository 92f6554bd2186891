package io.ec2cluster.postgres.internal.steps;

import com.google.common.collect.Sets;
import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.password.PasswordRotations;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.internal.os.tls.NodeCertificate;
import io.ec2cluster.postgres.internal.access.DeclaredRoles;
import io.ec2cluster.postgres.internal.access.Extensions;
import io.ec2cluster.postgres.internal.access.HbaBlock;
import io.ec2cluster.postgres.internal.access.PasswordFiles;
import io.ec2cluster.postgres.internal.access.RemovedUserLockout;
import io.ec2cluster.postgres.internal.access.RolesWithShellAccess;
import io.ec2cluster.postgres.internal.access.UserPasswords;
import io.ec2cluster.postgres.internal.access.UsersAndDatabases;
import io.ec2cluster.postgres.internal.backup.PgBackRest;
import io.ec2cluster.postgres.internal.backup.PostgresBackups;
import io.ec2cluster.postgres.internal.connection.ReplicationConnection;
import io.ec2cluster.postgres.internal.pooler.BuiltInPooler;
import io.ec2cluster.postgres.internal.replication.AsynchronousStandbys;
import io.ec2cluster.postgres.internal.replication.DurabilitySettings;
import io.ec2cluster.postgres.internal.replication.ForeignSlots;
import io.ec2cluster.postgres.internal.replication.HeldReplay;
import io.ec2cluster.postgres.internal.replication.MissingExtensions;
import io.ec2cluster.postgres.internal.replication.PasswordRotation;
import io.ec2cluster.postgres.internal.replication.ReplicationSettingsMinimums;
import io.ec2cluster.postgres.internal.replication.StandbyConfig;
import io.ec2cluster.postgres.internal.replication.UnloggedTables;
import io.ec2cluster.postgres.internal.server.ClusterCertificate;
import io.ec2cluster.postgres.internal.server.FailoverSlots;
import io.ec2cluster.postgres.internal.server.LastWorkingSettings;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.ServerSettingsDryRun;
import io.ec2cluster.postgres.internal.server.ServerState;
import io.ec2cluster.postgres.internal.server.SettingsForDriftCheck;
import io.ec2cluster.postgres.internal.server.StandbyLimits;
import io.ec2cluster.postgres.internal.server.StandbySignal;
import io.ec2cluster.postgres.internal.server.TlsFileChecks;
import io.ec2cluster.postgres.internal.server.TlsPolicy;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.Check;
import io.ec2cluster.spi.Maintenance;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.PrimaryLocation;
import io.ec2cluster.spi.Reply;
import io.ec2cluster.spi.ServerCertificate;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Brings changed settings to the running server. */
public final class Reload implements Maintenance {
  /**
   * Documentation, "pg_settings": the context 'postmaster' is read only at the start. A setting
   * that has left the files is marked as pending even if it had the default (source, {@code
   * ProcessConfigFileInternal}).
   */
  private static final String FIXED =
      """
      SELECT name,
        pending_restart AND (setting IS DISTINCT FROM boot_val
          OR name IN (SELECT lower(f.name) FROM pg_file_settings f WHERE f.name IS NOT NULL)),
        current_setting(name) FROM pg_settings
      WHERE context = 'postmaster' AND name !~ '%s'
      UNION ALL SELECT 'server_version', false, split_part(current_setting('server_version'), ' ', 1);
      """
          .formatted(ServerState.RECOVERY_SETTINGS);

  private static final String LOCKED_OUT =
      "with the new settings the server lets no session in: %s. The old settings are back";

  private final Server server;

  public Reload(Server server) {
    this.server = server;
  }

  @Override
  public State state() throws InterruptedException {
    boolean replica = server.data().preparedRole() == Role.REPLICA;
    Map<String, String> configured = server.inUse().configured();
    Map<String, String> raised = new LinkedHashMap<>(configured);
    StandbyLimits.raise(raised, server.config().userValues(), server.data().control().limits());
    Map<String, String> wanted = replica ? raised : configured;
    Map<String, String> written =
        server.settings().manage() ? server.config().ownedValues() : wanted;
    Map<String, String> pending = new TreeMap<>();
    String version = "";
    for (List<String> row : server.sql().probeOrFail(FIXED)) {
      String name = row.get(0);
      if (name.equals("server_version")) {
        version = row.get(2);
      } else if (row.get(1).equals("t")
          || !(Objects.equals(wanted.get(name), written.get(name))
              || row.get(2).equals(wanted.get(name)))) {
        pending.put(name, row.get(2));
      }
    }
    // A primary's control file has the limits that it runs with, and no standby may have less.
    return new State(
        version, SettingsForDriftCheck.of(server.settings()), pending, !wanted.equals(raised));
  }

  @Override
  public Optional<Hold> hold() throws InterruptedException {
    return HeldReplay.find(server);
  }

  @Override
  public void check(Assignment assignment) throws InterruptedException {
    if (server.layout().port() != assignment.primary().port()) {
      throw new UsageException(
          "postgres.port: found %s, expected %s: the port of a running cluster cannot be changed"
              .formatted(server.layout().port(), assignment.primary().port()));
    }
    server.auth().currentPassword();
    server.auth().require();
    new UserPasswords(server).require();
    if (roleOf(assignment) == Role.PRIMARY) {
      new PasswordFiles(server).requireKnown();
    }
    new HbaBlock(server).require();
    if (new PgBackRest(server).isOn()) {
      new PgBackRest(server).require();
    }
    checkValues();
    Optional<StandbySignal> signal = StandbySignal.find(server);
    if (signal.isPresent()) {
      var _ = StandbySource.of(server, signal.get());
      return;
    }
    if (assignment.role() == Role.REPLICA && new StandbyConfig(server).ownsConnection()) {
      tryLogin(assignment.primary());
    }
    new ReplicationSettingsMinimums(server).require(assignment);
  }

  private Role roleOf(Assignment assignment) {
    return StandbySignal.serverRole(server, assignment.role());
  }

  @Override
  public void checkValues() throws InterruptedException {
    BuiltInPooler.require(server);
    FailoverSlots.require(server);
    new DeclaredRoles(server).require();
    new TlsFileChecks(server).requireUsable();
    ServerSettingsDryRun.require(server);
    new Extensions(server).requireInstalled();
    new UsersAndDatabases(server).requireOwners();
    RolesWithShellAccess.requireHarmlessCopy(server);
  }

  /** A replica must not give up a connection that works for one that the primary refuses. */
  private void tryLogin(PrimaryLocation primary) {
    if (server.tls().sslrootcert().filter(Files::notExists).isPresent()) {
      throw new UsageException(
          "this node is to verify the primary, but it does not have the cluster's authority yet: run 'ec2cluster certificates renew' here first. Nothing was changed");
    }
    try {
      server
          .tryOpen(server.address(primary.address(), primary.port(), server.login().configured()))
          .close();
    } catch (SQLException refused) {
      String message =
          "'%s' cannot log in to the primary %s (%s). Nothing was changed"
              .formatted(
                  server.settings().replicationUser(), primary.instanceId(), refused.getMessage());
      // Documentation, "PostgreSQL Error Codes": a wrong login, or a connection that is rejected.
      String state = String.valueOf(refused.getSQLState());
      throw state.startsWith("28") || state.equals("08004")
          ? new UsageException(
              message + ": correct the configuration, or reload the primary first", refused)
          : new EnvironmentException(message, refused);
    }
  }

  @Override
  public void reload(Assignment assignment, StepContext step) throws InterruptedException {
    server.inUse().use(LastWorkingSettings.Source.RELOADED);
    Optional<NodeCertificate> certificate = new ClusterCertificate(server).find();
    if (certificate.isPresent()) {
      certificate.get().renewIfPossible(step);
      new TlsFileChecks(server).requireUsable();
    }
    Map<Path, String> before = new LinkedHashMap<>();
    Stream.of(server.config().owned(), server.layout().passFile())
        .filter(Files::exists)
        .forEach(file -> before.put(file, OwnedFiles.read(file)));
    Optional<String> hba =
        Optional.of(server.config().hbaFile()).filter(Files::exists).map(OwnedFiles::read);
    boolean beginsToVerify = new MemberVerification(server).atReload(assignment, step);
    try {
      run(new SettingsSteps(server, roleOf(assignment), () -> assignment).steps(), step);
      requireSessionLibraries(roleOf(assignment));
      signal(step);
      requireTls();
      if (roleOf(assignment) == Role.PRIMARY) {
        run(new VerifySteps(server, () -> assignment).steps(Role.PRIMARY), step);
      }
    } catch (Ec2ClusterException refused) {
      if (beginsToVerify) {
        new TlsPolicy(server).end();
      }
      before.forEach(server.files()::rewrite);
      hba.ifPresent(server.config()::rewriteHba);
      server.control().reload();
      throw refused;
    }
    new SettingsRollback(server, roleOf(assignment)).accept(step);
    server
        .config()
        .overridden(server.sizedSettings())
        .forEach((name, file) ->
            step.notDone(
                "postgres.settings.%s has no effect, because %s sets it too: remove it there%s"
                    .formatted(
                        name,
                        file,
                        file.endsWith("postgresql.auto.conf")
                            ? " with ALTER SYSTEM RESET " + name
                            : "")));
    run(PasswordRotations.asFarAsPossible(new PasswordRotation(server).steps()), step);
    run(List.of(new RemovedUserLockout(server).endingSessions()), step);
    if (roleOf(assignment) == Role.PRIMARY) {
      run(new UsersAndDatabases(server).steps(), step);
      if (new PgBackRest(server).isOn()) {
        run(List.of(new PostgresBackups(() -> server).preparation()), step);
      }
    }
  }

  private static void run(List<Step> steps, StepContext context) throws InterruptedException {
    for (Step step : steps) {
      if (step.check().state(context) != Check.State.DONE) {
        step.action().run(context);
      }
    }
  }

  /** Also if no setting has changed, because the server then reads renewed certificates. */
  private void signal(StepContext step) throws InterruptedException {
    long before = loadedMillis(ServerState.replyInNewSession(server));
    server.control().reload();
    server.awaitAnswer(step, "the server to read its settings", () -> hasLoadedSince(before));
  }

  private void requireSessionLibraries(Role role) throws InterruptedException {
    try {
      new SettingsRollback(server, role).trySessionLibraries();
    } catch (EnvironmentException refused) {
      throw new UsageException(LOCKED_OUT.formatted(refused.getMessage()), refused);
    }
  }

  /** Fails if the settings lock out every new session. */
  private boolean hasLoadedSince(long before) throws InterruptedException {
    Reply<ServerState> reply = ServerState.replyInNewSession(server);
    if (reply instanceof Reply.Refusal<ServerState> refusal) {
      throw new UsageException(LOCKED_OUT.formatted(refusal.why()));
    }
    return loadedMillis(reply) > before;
  }

  private static long loadedMillis(Reply<ServerState> reply) {
    return reply.answer().map(ServerState::settingsLoadedMillis).orElse(0L);
  }

  /** A server that cannot use its certificate only logs that, and declines TLS (08004). */
  private void requireTls() {
    if (!new TlsFileChecks(server).areUsed()) {
      return;
    }
    ReplicationConnection.Address own = server.ownAddress();
    try {
      server
          .tryOpen(
              new ReplicationConnection.Address(
                  own.host(), own.port(), own.user(), own.password(), Optional.of("require")))
          .close();
    } catch (SQLException refused) {
      if ("08004".equals(refused.getSQLState())) {
        throw new UsageException(
            "ssl is on, and the server does not use it (%s): see %s. The old settings are back"
                .formatted(refused.getMessage(), server.layout().logFile()),
            refused);
      }
    }
  }

  @Override
  public void restore(Role role, Map<String, String> values) {
    if (server.settings().manage()) {

      Map<String, String> restored = new LinkedHashMap<>(server.config().ownedValues());
      restored.putAll(values);
      server.inUse().goBack(values);
      server.config().write(restored, StandbySignal.serverRole(server, role), true);
    }
  }

  @Override
  public Optional<String> missingSoftware(boolean fresh) {
    return Interruptible.ask(() -> new MissingExtensions(server).find(fresh));
  }

  @Override
  public Set<String> unapplied() throws InterruptedException {
    Set<String> names = new TreeSet<>();
    if (server.settings().manage()) {
      names.addAll(new SettingsRollback(server, server.data().preparedRole()).unwritten());
      if (!new HbaBlock(server).isWritten()) {
        names.add("hba");
      }
    }
    if (server.data().preparedRole() == Role.PRIMARY && server.inUse().hasUntriedUsers()) {
      names.add("users");
    }
    if (AsynchronousStandbys.hasOutdatedList(server)) {
      names.add("synchronous");
    }
    return names;
  }

  @Override
  public Set<String> overridden() {
    // A setting that is not written yet would seem to lose against any earlier line.
    return server.settings().manage()
        ? Sets.intersection(
            server.config().overridden(server.sizedSettings()).keySet(),
            server.config().ownedValues().keySet())
        : Set.of();
  }

  @Override
  public List<Caveat> caveatsOf(Member member) {
    return new DurabilitySettings(server).of(member);
  }

  @Override
  public List<Slot> slots() throws InterruptedException {
    return new ForeignSlots(server).here();
  }

  @Override
  public List<Slot> slotsOf(Member primary) {
    return new ForeignSlots(server).of(primary);
  }

  @Override
  public Set<String> failoverSlotsOf(Member primary) {
    return new ForeignSlots(server).failoverSlotsOf(primary);
  }

  @Override
  public Set<String> slotCopiesOf(Member replica) {
    return new ForeignSlots(server).copiesOn(replica);
  }

  @Override
  public List<Loss> losses() throws InterruptedException {
    return new UnloggedTables(server).warning().map(text -> new Loss(text, true)).stream().toList();
  }

  @Override
  public Optional<ServerCertificate> certificate() {
    return new ClusterCertificate(server).find().map(ServerCertificate.class::cast);
  }
}
