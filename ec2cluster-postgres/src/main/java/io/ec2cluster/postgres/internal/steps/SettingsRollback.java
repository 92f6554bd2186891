package io.ec2cluster.postgres.internal.steps;

import com.google.common.collect.Maps;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.postgres.internal.access.HbaBlock;
import io.ec2cluster.postgres.internal.access.PasswordFiles;
import io.ec2cluster.postgres.internal.access.RemovedUserLockout;
import io.ec2cluster.postgres.internal.connection.ServerConnection;
import io.ec2cluster.postgres.internal.format.PostmasterPidFile;
import io.ec2cluster.postgres.internal.server.LastWorkingSettings;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.SettingsFileLock;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Action;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Moves a server between the configuration and the settings that last worked. The configuration
 * counts as working once the server has run with it and has let a new session in.
 */
public final class SettingsRollback {
  private static final String LIBRARIES = "session_preload_libraries";

  private final Server server;
  private final LastWorkingSettings inUse;
  private final Role role;

  public SettingsRollback(Server server, Role role) {
    this.server = server;
    this.inUse = server.inUse();
    this.role = role;
  }

  /** Whether the server is being given something that can be taken back. */
  boolean isUnderWay() {
    return inUse.source() == LastWorkingSettings.Source.TRIAL && hasUntried();
  }

  private boolean hasUntried() {
    return inUse.hasUntried(new HbaBlock(server).lines());
  }

  /** Ends the trial with the first of the steps that prove a role. */
  public List<Step> deciding(List<Step> proof) {
    Step first = proof.get(0);
    List<Step> steps = new ArrayList<>(proof);
    steps.set(0, first.withAction(step -> prove(first.action(), step)));
    return steps;
  }

  private void prove(Action proof, StepContext step) throws InterruptedException {
    orTakeBack(proof, step);
    if (!inUse.keepsWorking()) {
      accept(step);
      return;
    }
    inUse.confirm();
    if (hasUntried() || inUse.hasUntriedUsers()) {
      step.skipped(
          "the server runs with the settings that last worked here, and the configuration has others: 'ec2cluster reload' tries them");
    }
  }

  /** The settings in which the generated file differs from the configuration. */
  Set<String> unwritten() throws InterruptedException {
    Map<String, String> wanted = SettingsSteps.fitted(server, role, inUse.configured());
    Set<String> names = LastWorkingSettings.differing(wanted, server.config().ownedValues());
    names.removeIf(LastWorkingSettings::isOfRole);
    return names;
  }

  /**
   * Notes that the running server works with the configuration, if it has been given that. A
   * handover that is taken back starts the server without.
   */
  void accept(StepContext step) throws InterruptedException {
    if (server.settings().manage() && unwritten().isEmpty()) {
      if (role == Role.PRIMARY) {
        markFormerUsers(step);
      }
      new PasswordFiles(server).remember(step);
      inUse.accept(new Reload(server).state().pending());
    }
  }

  private void markFormerUsers(StepContext step) throws InterruptedException {
    RemovedUserLockout users = new RemovedUserLockout(server);
    users.markFormer();
    List<String> former =
        inUse.source() == LastWorkingSettings.Source.RELOADED ? List.of() : users.undeclared();
    if (!former.isEmpty()) {
      step.notDone(
          "users that have left postgres.users can log in until you run 'ec2cluster reload': "
              + String.join(", ", former));
    }
  }

  /**
   * Logs in with newly written session libraries. A missing one locks out every client, but not our
   * other sessions, which load none.
   */
  void trySessionLibraries() throws InterruptedException {
    if (inUse.source() == LastWorkingSettings.Source.WORKING) {
      return;
    }
    String written = server.config().ownedValues().getOrDefault(LIBRARIES, "");
    if (!written.isEmpty() && inUse.untried().contains(LIBRARIES)) {
      server
          .sql()
          .rowsIn(
              ServerConnection.DATABASE,
              server.sql().options().with(LIBRARIES, written),
              "SELECT;");
    }
  }

  /** If the action fails in a trial, the server runs with the earlier settings afterwards. */
  void orTakeBack(Action action, StepContext step) throws InterruptedException {
    Optional<Long> before = pid();
    try {
      action.run(step);
    } catch (EnvironmentException failed) {
      if (!isUnderWay()) {
        throw failed;
      }
      Set<String> names = inUse.untried();
      try {
        takeBack(before, step);
      } catch (EnvironmentException again) {
        failed.addSuppressed(again);
        throw failed;
      }
      throw new EnvironmentException(
          "the server did not work with the configuration, and runs again with its earlier %s: correct the configuration, then run this again. %s"
              .formatted(
                  names.isEmpty() ? "pg_hba.conf" : String.join(", ", names), failed.getMessage()),
          failed);
    }
  }

  private Optional<Long> pid() {
    return server.processes().postmaster().map(PostmasterPidFile::pid);
  }

  /** A server that the trial has started may have settings that only a restart changes. */
  private void takeBack(Optional<Long> before, StepContext step) throws InterruptedException {
    inUse.use(LastWorkingSettings.Source.WORKING);
    write();
    if (before.isPresent() && before.equals(pid())) {
      server.control().reload();
    } else {
      new StopSteps(server).stopAndProve(step);
      new StartSteps(server, role).startStopped(step);
    }
  }

  /**
   * Starts the server with the settings that last worked. If they work no more, as on a smaller
   * machine, nothing is lost by trying the configuration.
   */
  void startWithWorking(Action start, StepContext step) throws InterruptedException {
    try {
      write();
    } catch (EnvironmentException unwritable) {
      step.skipped("the server starts with the files that it has: " + unwritable.getMessage());
    }
    try {
      start.run(step);
    } catch (EnvironmentException failed) {
      if (server.processes().any()) {
        throw failed;
      } else if (inUse.goBack()) {
        startWithWorking(start, step);
      } else if (hasUntried()) {
        startWithConfiguration(start, failed, step);
      } else {
        throw failed;
      }
    }
  }

  private void startWithConfiguration(Action start, EnvironmentException before, StepContext step)
      throws InterruptedException {
    inUse.use(LastWorkingSettings.Source.TRIAL);
    try {
      write();
      start.run(step);
    } catch (EnvironmentException | UsageException failed) {
      inUse.use(LastWorkingSettings.Source.WORKING);
      new StopSteps(server).stopAndProve(step);
      write();
      throw new EnvironmentException(
          "%s. With the changed configuration instead: %s"
              .formatted(before.getMessage(), failed.getMessage()),
          before);
    }
    step.note("the settings that last worked did not start the server, and the configuration did");
    accept(step);
  }

  /** Puts the settings in use into the files, and leaves those of the role as they are. */
  private void write() throws InterruptedException {
    if (server.config().ownedValues().isEmpty()) {
      return;
    }
    SettingsFileLock.during(server, this::writeSettings);
    List<String> hba = new HbaBlock(server).linesInUse();
    if (!server.config().hbaHolds(hba)) {
      server.config().writeHba(hba);
    }
  }

  private void writeSettings() throws InterruptedException {
    Map<String, String> written = server.config().ownedValues();
    Map<String, String> values = SettingsSteps.ofBothRoles(server, role);
    values.putAll(Maps.filterKeys(written, LastWorkingSettings::isOfRole));
    inUse.dropPending();
    if (!values.equals(written)) {
      server.config().write(values, role, true);
    }
  }
}
