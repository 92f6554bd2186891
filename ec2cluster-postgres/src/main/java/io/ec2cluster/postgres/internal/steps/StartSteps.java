package io.ec2cluster.postgres.internal.steps;

import com.google.common.base.Splitter;
import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.postgres.internal.backup.WalReserve;
import io.ec2cluster.postgres.internal.format.PostmasterPidFile;
import io.ec2cluster.postgres.internal.replication.FirstStart;
import io.ec2cluster.postgres.internal.server.ClusterCertificate;
import io.ec2cluster.postgres.internal.server.DefaultServerSettings;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.ServerControl;
import io.ec2cluster.postgres.internal.server.ServerState;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Starts the server in a role, or makes a running one apply its changed settings. */
public final class StartSteps {
  private final Server server;
  private final Role role;
  private final ServerControl control;
  private final SettingsRollback trial;

  public StartSteps(Server server, Role role) {
    this.server = server;
    this.role = role;
    this.control = server.control();
    this.trial = new SettingsRollback(server, role);
  }

  public List<Step> steps() {
    Step start =
        Step.named("start postgres")
            .description("Start the server of " + server.data().path() + " as " + role.label())
            .doneIf(() -> isRunning())
            .action(this::start);
    List<Step> then = role == Role.PRIMARY ? new FirstStart(server).connection() : List.of();
    return Stream.concat(Stream.of(start), then.stream()).toList();
  }

  private boolean isRunning() {
    Optional<ServerState> state = ask();
    return state.isPresent()
        && state.get().inRecovery() == (role == Role.REPLICA)
        && hasLoaded(state.get())
        && pendingRestart().filter(pending -> !needsRestart(state.get(), pending)).isPresent();
  }

  private void start(StepContext step) throws InterruptedException {
    requireMadeForRole();
    trial.orTakeBack(this::startOrApply, step);
    // A primary has yet to prove that it takes writes.
    if (role == Role.REPLICA && !server.inUse().keepsWorking()) {
      trial.accept(step);
    }
  }

  private void startOrApply(StepContext step) throws InterruptedException {
    Optional<PostmasterPidFile> file = server.processes().postmaster();
    if (file.isPresent() && file.get().isStopping()) {
      new StopSteps(server).stopAndProve(step);
    }
    if (server.processes().postmaster().isEmpty()) {
      startStopped(step);
    } else {
      server.sql().requireAccess();
      applySettings(awaitAnswer(step), step);
    }
    requireOwnAddress();
    trial.trySessionLibraries();
  }

  /** Starts a stopped server and waits until it answers. */
  void startStopped(StepContext step) throws InterruptedException {
    requireNoOrphans();
    if (server.inUse().keepsWorking()) {
      trial.startWithWorking(this::startAsWritten, step);
    } else {
      startAsWritten(step);
    }
  }

  private void startAsWritten(StepContext step) throws InterruptedException {
    new ClusterCertificate(server).provide(step);
    WalReserve reserve = new WalReserve(server);
    Optional<String> full = reserve.release(step);
    try {
      control.start(step);
      awaitAnswer(step);
    } catch (EnvironmentException failed) {
      throw full.map(why -> new EnvironmentException(why + ". " + failed.getMessage(), failed))
          .orElse(failed);
    }
    reserve.keep(step);
  }

  /** Never starts a primary with a standby's data, or the other way round. */
  private void requireMadeForRole() {
    Role madeFor = server.data().preparedRole();
    if (madeFor != role) {
      throw new RefusedException(
          "%s is prepared for a %s and is not started as %s: run init again"
              .formatted(server.data().path(), madeFor.label(), role.label()));
    }
  }

  /**
   * Backends of a killed server may still write. A second server beside them would destroy data.
   */
  private void requireNoOrphans() throws InterruptedException {
    if (!control.awaitOrphans()) {
      throw new EnvironmentException(
          ("processes %s of a server that was killed still work in %s: end them, then run init "
                  + "again")
              .formatted(server.processes().all(), server.data().path()));
    }
  }

  private void applySettings(ServerState state, StepContext step) throws InterruptedException {
    if (state.inRecovery()
        && role == Role.PRIMARY
        && server.settings().recoveryTemplatePrimary().isEmpty()) {
      throw new RefusedException(
          "the server of "
              + server.data().path()
              + " runs in recovery: it becomes a primary by 'ec2cluster promote' and not by init");
    }
    if (!state.inRecovery() && role == Role.REPLICA) {
      throw new RefusedException(
          "the server of "
              + server.data().path()
              + " runs as a primary: run init again, which stops it first");
    }
    if (!hasLoaded(state)) {
      control.reload();
      awaitLoaded(step);
    }
    Optional<List<String>> pending = pendingRestart().filter(names -> needsRestart(state, names));
    if (pending.isEmpty()) {
      return;
    }
    if (!state.inRecovery()) {
      step.note(
          "changed settings wait for a restart of the server, which is left to you, because it runs"
              + " as a primary: "
              + String.join(", ", pending.get()));
      return;
    }
    new StopSteps(server).stopAndProve(step);
    startStopped(step);
  }

  /** Up to version 11 the server reads recovery.conf only when it starts. */
  private boolean needsRestart(ServerState state, List<String> pending) {
    Path recoveryConf = server.data().path().resolve("recovery.conf");
    return !pending.isEmpty()
        || (role == Role.REPLICA && modifiedMillis(recoveryConf) > state.startedMillis());
  }

  /** Waits until the server answers. Fails at once if the server ends. */
  private ServerState awaitAnswer(StepContext step) throws InterruptedException {
    try {
      server.awaitStart(step, "the server to answer", this::answersOrEnded);
    } catch (DeadlineException silent) {
      throw new DeadlineException(
          "the server of %s is left running: %s (postgres.start-timeout)%s"
              .formatted(server.data().path(), silent.getMessage(), control.logOfStart()),
          silent);
    }
    return ask()
        .orElseThrow(() ->
            new EnvironmentException(
                "the server of %s ended while it started%s"
                    .formatted(server.data().path(), control.logOfStart())));
  }

  private boolean answersOrEnded() throws InterruptedException {
    return askOrFailTrial().isPresent() || server.processes().postmaster().isEmpty();
  }

  private void awaitLoaded(StepContext step) throws InterruptedException {
    server.awaitAnswer(
        step,
        "the server to apply its changed settings (if it does not, its log says why)",
        () -> askOrFailTrial().map(this::hasLoaded).orElse(false));
  }

  /** New settings that lock sessions out are not waited for. */
  private Optional<ServerState> askOrFailTrial() throws InterruptedException {
    Optional<ServerState> state = ServerState.ask(server);
    if (state.isEmpty() && trial.isUnderWay()) {
      server.sql().requireAccess();
    }
    return state;
  }

  private Optional<ServerState> ask() {
    return Interruptible.ask(() -> ServerState.ask(server));
  }

  private Optional<List<String>> pendingRestart() {
    return Interruptible.ask(() -> ServerState.findPendingRestart(server));
  }

  private boolean hasLoaded(ServerState state) {
    return List.of(server.config().owned(), server.config().hbaFile()).stream()
        .allMatch(file -> modifiedMillis(file) <= state.settingsLoadedMillis());
  }

  private static long modifiedMillis(Path file) {
    return FileAccess.get(
        "inspecting",
        file,
        () -> Files.exists(file) ? Files.getLastModifiedTime(file).toMillis() : 0);
  }

  /**
   * Checks that the server listens at its address for the other nodes, which is the first in our
   * list. A server that cannot listen at one of several addresses only warns. postmaster.pid names
   * the first address at which it does listen. A running primary may still have a list of before.
   */
  private void requireOwnAddress() {
    List<String> addresses =
        Splitter.on(',')
            .trimResults()
            .splitToList(server.inUse().values().getOrDefault("listen_addresses", "*"));
    String wanted = addresses.get(0);
    Optional<PostmasterPidFile> running = server.processes().postmaster();
    if (!server.settings().manage()
        || running.isEmpty()
        || running.get().listenAddress().filter(at -> includes(at, wanted)).isPresent()) {
      return;
    }
    String place = wanted + ":" + running.get().port() + ", where the other nodes look for it";
    List<String> inForce = ask().map(ServerState::listenAddresses).orElse(List.of());
    if (inForce.equals(addresses)) {
      throw new EnvironmentException(
          "the server of "
              + server.data().path()
              + " could not listen at "
              + place
              + ": is the port taken, or the address not this machine's"
              + " (postgres.listen-addresses)?"
              + control.logOfStart());
    }
    if (inForce.stream().noneMatch(at -> includes(at, wanted))) {
      throw new EnvironmentException(
          "the server of "
              + server.data().path()
              + " runs as a primary and does not listen at "
              + place
              + " (listen_addresses = '"
              + String.join(",", inForce)
              + "'). init does not restart a running primary: restart it when its clients allow"
              + " that, then run init again");
    }
  }

  private static boolean includes(String address, String wanted) {
    return address.equals(wanted) || DefaultServerSettings.isAny(address);
  }
}
