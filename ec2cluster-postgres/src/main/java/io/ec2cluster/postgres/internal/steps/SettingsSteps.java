package io.ec2cluster.postgres.internal.steps;

import io.ec2cluster.RefusedException;
import io.ec2cluster.postgres.internal.access.HbaBlock;
import io.ec2cluster.postgres.internal.backup.PgBackRest;
import io.ec2cluster.postgres.internal.backup.UnarchivedWal;
import io.ec2cluster.postgres.internal.data.RecoveryFiles;
import io.ec2cluster.postgres.internal.format.ConfFile;
import io.ec2cluster.postgres.internal.format.RecoverySettings;
import io.ec2cluster.postgres.internal.hba.HbaLine;
import io.ec2cluster.postgres.internal.replication.RewindPrivileges;
import io.ec2cluster.postgres.internal.replication.StandbyConfig;
import io.ec2cluster.postgres.internal.replication.SynchronizedStandbySlots;
import io.ec2cluster.postgres.internal.replication.SynchronousStandbys;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.SettingsFileLock;
import io.ec2cluster.postgres.internal.server.StandbyLimits;
import io.ec2cluster.postgres.internal.server.StandbySignal;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Writes the settings of a role. If the user manages them, says what to write. */
public final class SettingsSteps {
  private final Server server;
  private final Role role;
  private final Supplier<Assignment> assignment;
  private final StandbyConfig plan;
  private final RecoveryFiles recoveryFiles;
  private final PgBackRest backups;

  public SettingsSteps(Server server, Role role, Supplier<Assignment> assignment) {
    this(server, role, assignment, new StandbyConfig(server));
  }

  SettingsSteps(Server server, Role role, Supplier<Assignment> assignment, StandbyConfig plan) {
    this.server = server;
    this.role = role;
    this.assignment = assignment;
    this.plan = plan;
    this.backups = new PgBackRest(server);
    this.recoveryFiles = new RecoveryFiles(server);
  }

  public List<Step> steps() {
    if (backups.isOn() && !server.inUse().keepsWorking()) {
      backups.require();
    }
    List<Step> steps = new ArrayList<>(steps(new HbaBlock(server).step()));
    // A primary sends them with its next backup, so that a silent repository delays no start.
    if (role == Role.REPLICA) {
      steps.addAll(new UnarchivedWal(server).steps());
    }
    return steps;
  }

  /** The steps for a node that is promoted or rejoins. */
  List<Step> stepsOfRoleChange() {
    return steps(new HbaBlock(server).stepOfRoleChange());
  }

  private List<Step> steps(Step hba) {
    List<Step> steps = new ArrayList<>();
    steps.add(
        Step.named("write the settings")
            .description(
                "Write the settings of a "
                    + role.label()
                    + " into "
                    + server.config().owned()
                    + (server.settings().manage() ? "" : ", those of its role alone"))
            .doneIf(() -> isWritten())
            .action(this::write));
    if (server.settings().manage()) {
      steps.add(hba);
    } else {
      steps.add(
          Step.named("say what to set")
              .description("Say which settings the cluster needs: postgres.manage is false")
              .action(this::reportRequiredSettings));
    }
    return List.copyOf(steps);
  }

  /** Writes everything that the role needs. */
  void write(StepContext step) throws InterruptedException {
    requireRole();
    server.login().write();
    backups.configure();
    missingSocketDirectory().ifPresent(server.files()::createDirectory);
    Optional<RecoverySettings> recovery = recovery();
    recovery.ifPresent(r -> r.notes().forEach(step::note));
    if (needsFile()) {
      server.inUse().dropPending();
      Set<String> removed = new TreeSet<>();
      SettingsFileLock.during(
          server,
          () ->
              removed.addAll(
                  server.config().write(content(recovery), role, server.settings().manage())));
      if (!removed.isEmpty()) {
        step.note(
            "removed from postgresql.auto.conf, where it would have overridden ec2cluster's"
                + " settings or ended the recovery: "
                + String.join(", ", removed));
      }
    }
    recoveryFiles.removeLeftover().ifPresent(step::note);
    recoveryFiles.write(role, server.data().path(), recovery, founds());
  }

  private boolean isWritten() throws InterruptedException {
    Optional<RecoverySettings> recovery = recovery();
    return (!needsFile() || server.config().areWritten(content(recovery), role))
        && server.login().isWritten()
        && backups.isConfigured()
        && missingSocketDirectory().isEmpty()
        && recoveryFiles.leftover().isEmpty()
        && recoveryFiles.areWritten(role, server.data().path(), recovery, founds());
  }

  /** A standby's data becomes a primary's only by promotion, which is not done here. */
  private void requireRole() {
    if (role == Role.PRIMARY && server.data().preparedRole() == Role.REPLICA) {
      throw new RefusedException(
          server.data().path()
              + " is the data of a standby: it becomes a primary by 'ec2cluster promote' and not by"
              + " init");
    }
  }

  private boolean founds() {
    return role == Role.PRIMARY && assignment.get().founding();
  }

  private Optional<RecoverySettings> recovery() {
    if (role == Role.PRIMARY) {
      return plan.primary();
    }
    return StandbySignal.find(server)
        .map(signal -> StandbySource.of(server, signal).recovery(signal))
        .or(() -> Optional.of(plan.replica(assignment.get())));
  }

  private Map<String, String> content(Optional<RecoverySettings> recovery)
      throws InterruptedException {
    Map<String, String> values = new LinkedHashMap<>();
    if (server.settings().manage()) {
      values.putAll(ofBothRoles(server, role));
    }
    if (server.layout().hasStandbySignal()) {
      if (role == Role.REPLICA) {
        values.putAll(server.config().withoutEnd());
      }
      recovery.ifPresent(r -> values.putAll(r.settings()));
    }
    if (role == Role.PRIMARY) {
      Optional<String> standbys = writtenStandbys();
      standbys.ifPresent(names -> values.put(SynchronousStandbys.SETTING, names));
      if (new SynchronizedStandbySlots(server).areKeptWith(values)) {
        values.put(SynchronizedStandbySlots.SETTING, awaitedSlots(standbys));
      }
    }
    if (isStrict() && values.getOrDefault(SynchronousStandbys.SETTING, "").isEmpty()) {
      // On a standby too, so that it holds from the first commit after a promotion.
      values.put(SynchronousStandbys.SETTING, SynchronousStandbys.NO_REPLICA_YET);
    }
    return values;
  }

  /** The settings in use, fitted to this node and its role. */
  static Map<String, String> ofBothRoles(Server server, Role role) throws InterruptedException {
    return fitted(server, role, server.inUse().values());
  }

  static Map<String, String> fitted(Server server, Role role, Map<String, String> settings)
      throws InterruptedException {
    Map<String, String> values = new LinkedHashMap<>(settings);
    Map<String, String> own = server.config().userValues();
    if (role == Role.REPLICA && !server.data().isEmpty()) {
      StandbyLimits.raise(values, own, server.data().control().limits());
    }
    if (server.context().settings().synchronousReplicas() > 0) {
      // A takeover relies on our list.
      values.remove(SynchronousStandbys.SETTING);
    }
    return values;
  }

  /** The list of synchronous standbys changes with the members and is written separately. */
  private Optional<String> writtenStandbys() {
    String names = server.config().ownedValues().get(SynchronousStandbys.SETTING);
    return names != null && server.context().settings().synchronousReplicas() > 0
        ? Optional.of(!isStrict() && names.equals(SynchronousStandbys.NO_REPLICA_YET) ? "" : names)
        : Optional.empty();
  }

  /** The slots of those standbys. Without any, the list stays as it was written separately. */
  private String awaitedSlots(Optional<String> standbys) {
    return standbys
        .filter(names -> !names.equals(SynchronousStandbys.NO_REPLICA_YET))
        .map(names -> SynchronizedStandbySlots.value(SynchronousStandbys.namedBy(names)))
        .orElse(server.config().ownedValues().getOrDefault(SynchronizedStandbySlots.SETTING, ""));
  }

  private boolean isStrict() {
    return server.context().settings().synchronous().strict();
  }

  private boolean needsFile() {
    Path owned = server.config().owned();
    return server.settings().manage()
        || isStrict()
        || Files.exists(owned)
        || (server.layout().hasStandbySignal() && recovery().isPresent());
  }

  private Optional<Path> missingSocketDirectory() {
    return server.settings().manage()
        ? server
            .serverSettings()
            .ownSocketDirectory(server.config().userValues())
            .filter(path -> !Files.isDirectory(path))
        : Optional.empty();
  }

  private void reportRequiredSettings(StepContext step) throws InterruptedException {
    ofBothRoles(server, role)
        .forEach((name, value) -> step.note("set " + ConfFile.line(name, value).strip()));
    new HbaBlock(server)
        .lines().stream()
            .filter(line -> !line.startsWith("#"))
            .forEach(line -> step.note("pg_hba.conf needs a line such as: " + HbaLine.shown(line)));
    step.note(
        "replicas connect as the role '"
            + server.settings().replicationUser()
            + "', which needs LOGIN and REPLICATION; so that a former primary can be rewound, also:"
            + " "
            + String.join(" ", new RewindPrivileges(server).statements()));
  }
}
