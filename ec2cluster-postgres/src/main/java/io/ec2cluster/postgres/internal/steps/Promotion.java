package io.ec2cluster.postgres.internal.steps;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.postgres.internal.backup.ArchivedTimelines;
import io.ec2cluster.postgres.internal.backup.PgBackRest;
import io.ec2cluster.postgres.internal.format.ControlFile;
import io.ec2cluster.postgres.internal.format.SlotName;
import io.ec2cluster.postgres.internal.replication.RecoveryConflicts;
import io.ec2cluster.postgres.internal.replication.ReplicationStatusReader;
import io.ec2cluster.postgres.internal.server.ArchiveCommands;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.ServerPrograms;
import io.ec2cluster.postgres.internal.server.ServerState;
import io.ec2cluster.postgres.internal.server.SkippedTimelines;
import io.ec2cluster.postgres.internal.server.StandbyLimits;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Turns a standby into a primary, and also finishes an interrupted promotion. The server leaves
 * recovery in this order (source, {@code StartupXLOG}): it removes its signal file, begins a new
 * timeline, writes {@code in production} into the control file, and only then takes writes.
 */
public final class Promotion {
  /**
   * A standby that gets the request while it connects to its old primary first sleeps out {@code
   * wal_retrieve_retry_interval}, 5 s by default (source, {@code WaitForWALToBecomeAvailable}). A
   * reload wakes it. Before version 13 that sleep had the second name.
   */
  private static final String WAKE =
      """
      SELECT pg_reload_conf() FROM pg_stat_activity WHERE backend_type = 'startup'
        AND wait_event = CASE WHEN current_setting('server_version_num')::int >= 130000
          THEN 'RecoveryRetrieveRetryInterval' ELSE 'RecoveryWalStream' END;
      """;

  private final Server server;
  private final Supplier<Assignment> assignment;

  public Promotion(Server server, Supplier<Assignment> assignment) {
    this.server = server;
    this.assignment = assignment;
  }

  /** What can be done before clients wait. */
  public static List<Step> preparation(Server server) {
    Step position =
        Step.named("read this replica's timeline")
            .action(step -> new ReplicationStatusReader(server).own());
    Step archive =
        Step.named("look for later timelines")
            .action(step -> new ArchivedTimelines(server).check());
    return new PgBackRest(server).isOn() ? List.of(archive, position) : List.of(position);
  }

  public List<Step> steps() {
    List<Step> steps = new ArrayList<>();
    steps.add(
        Step.named("promote postgres")
            .description("Promote the server of " + server.data().path())
            .doneIf(() -> isPromoted())
            .action(this::promote));
    steps.add(
        Step.named("keep the log for the other members")
            .description(
                "Make a replication slot for every other member, so that it can follow from here")
            .action(step -> {
              new SkippedTimelines(server).fillGap();
              makeSlots(step);
            }));
    steps.addAll(new SettingsSteps(server, Role.PRIMARY, assignment).stepsOfRoleChange());
    // Only standbys read the settings that change here. So nothing waits for them, and nothing is
    // restarted.
    steps.add(
        Step.named("let postgres read its settings")
            .description("Let the new primary forget the settings of a standby")
            .action(step -> server.control().reloadInSession()));
    steps.addAll(new VerifySteps(server, assignment).steps(Role.PRIMARY));
    return List.copyOf(steps);
  }

  private boolean isPromoted() throws InterruptedException {
    return server.data().preparedRole() == Role.PRIMARY
        && state().filter(state -> !state.inRecovery()).isPresent();
  }

  /** In the agent's open session, because clients wait meanwhile. */
  private Optional<ServerState> state() throws InterruptedException {
    return ServerState.reply(server).answer();
  }

  private void promote(StepContext step) throws InterruptedException {
    if (server.processes().postmaster().isEmpty()) {
      startAgain(step);
    }
    if (isInRecovery(step)) {
      endPause(step);
      step.progress("promoting");
      new ArchivedTimelines(server).markPromotion(true);
      skipUsedTimelines(step);
      Command command = command();
      CommandResult result = server.programs().run(command);
      if (!result.succeeded() && !isPromoted()) {
        throw ServerPrograms.failed(command, what(), result);
      }
      awaitPromoted(step);
    }
    new ArchivedTimelines(server).markPromotion(false);
  }

  /**
   * A standby that paused because of too low settings would shut down if it were promoted like
   * this. Any other pause would outlast the promotion before version 13 (release notes).
   */
  private void endPause(StepContext step) throws InterruptedException {
    Optional<ServerState> state = state();
    if (state.isEmpty() || !state.get().replayPaused()) {
      return;
    }
    if (StandbyLimits.lacking(server).isEmpty()) {
      server.sql().execute("SELECT pg_wal_replay_resume();");
    } else {
      step.progress("restarting the standby with the settings that its primary had");
      new StopSteps(server).stopAndProve(step);
      StandbyLimits.raise(server);
      new StartSteps(server, Role.REPLICA).startStopped(step);
    }
  }

  private void awaitPromoted(StepContext step) throws InterruptedException {
    RecoveryConflicts conflicts = new RecoveryConflicts(server, step);
    PromotionLoginRefusals probe = new PromotionLoginRefusals(server, step);
    try {
      server.awaitStart(
          step,
          "the server to leave recovery",
          () -> hasEnded() || isPromotedDespite(conflicts, probe));
    } catch (DeadlineException late) {
      throw new DeadlineException(
          what()
              + ": it was asked to, and is still no primary after "
              + server.startTimeout().toSeconds()
              + " s (postgres.start-timeout). It is left running and may still become the primary;"
              + " running this again waits on"
              + server.control().logOfStart(),
          late);
    }
    if (hasEnded()) {
      throw new EnvironmentException(
          what()
              + " failed: it ended meanwhile. Running this again starts it and continues"
              + server.control().logOfStart());
    }
  }

  private boolean isPromotedDespite(RecoveryConflicts conflicts, PromotionLoginRefusals probe)
      throws InterruptedException {
    conflicts.resolve();
    if (server.data().preparedRole() == Role.PRIMARY) {
      return probe.hasLeftRecovery();
    }
    var _ = server.sql().probeIfUp(WAKE);
    return false;
  }

  private boolean hasEnded() {
    return server.processes().postmaster().isEmpty();
  }

  private String what() {
    return "promoting the server of " + server.data().path();
  }

  /**
   * Starts a server that ended during its promotion. If its signal file is gone but it never left
   * recovery, it would continue to write on the old timeline. So it becomes a standby again first.
   */
  private void startAgain(StepContext step) throws InterruptedException {
    Role madeFor = server.data().preparedRole();
    if (madeFor == Role.PRIMARY && server.data().control().inRecovery()) {
      restoreSignal();
      madeFor = Role.REPLICA;
    } else if (madeFor == Role.PRIMARY && hasHandedOver()) {
      signalStandby();
      madeFor = Role.REPLICA;
    }
    if (madeFor == Role.REPLICA) {
      StandbyLimits.raise(server);
    }
    new StartSteps(server, madeFor).startStopped(step);
  }

  /** A former primary that replaces its successor needs a timeline above that one's too. */
  private boolean hasHandedOver() throws InterruptedException {
    ControlFile control = server.data().control();
    return control.cleanlyStopped() && control.timeline() < assignment.get().timeline().orElse(0);
  }

  private void signalStandby() {
    Path data = server.data().path();
    if (server.layout().hasStandbySignal()) {
      server.files().write(data.resolve("standby.signal"), "");
    } else {
      server.files().write(data.resolve("recovery.conf"), "standby_mode = on\n");
    }
  }

  private void restoreSignal() {
    Path data = server.data().path();
    if (server.layout().hasStandbySignal()) {
      signalStandby();
    } else if (Files.exists(data.resolve("recovery.done"))) {
      // Up to version 11 a promoted server renames its recovery.conf to recovery.done.
      OwnedFiles.rename(data.resolve("recovery.done"), data.resolve("recovery.conf"));
    } else {
      throw new EnvironmentException(
          data
              + " is that of a standby whose promotion was interrupted, and has neither"
              + " recovery.conf nor recovery.done: put back the recovery.conf of a standby, then"
              + " run this again");
    }
  }

  private boolean isInRecovery(StepContext step) throws InterruptedException {
    Optional<ServerState> state = state();
    if (state.isEmpty()) {
      PromotionLoginRefusals probe = new PromotionLoginRefusals(server, step);
      server.awaitStart(step, "the server to answer", () -> probe.state().isPresent());
      state = state();
    }
    return state.map(ServerState::inRecovery).orElse(true);
  }

  /** pg_ctl promote works in every version. With -w it would poll only every 100 ms. */
  private Command command() {
    return server
        .programs()
        .command("pg_ctl", List.of("promote", "-D", server.data().path().toString(), "-W"));
  }

  private void skipUsedTimelines(StepContext step) {
    int reserved = Math.toIntExact(assignment.get().timeline().orElse(0));
    boolean skips = reserved > server.data().newestHistory() + 1;
    new SkippedTimelines(server)
        .skipTo(Math.max(reserved, new ArchivedTimelines(server).firstUnused()));
    if (skips && new ArchiveCommands(server).ownArchive().isPresent()) {
      step.note(
          "timeline %d is skipped, and your archive may lack its history: take a new backup, because an older one may need recovery_target_timeline = %d"
              .formatted(reserved - 1, reserved));
    }
  }

  /**
   * A member without a slot can still follow while the log is there, so this does not fail the
   * promotion.
   */
  private void makeSlots(StepContext step) throws InterruptedException {
    List<Member> members = assignment.get().members();
    if (members.isEmpty()) {
      return;
    }
    String names =
        members.stream()
            .map(member -> "'" + SlotName.of(member.instanceId()) + "'")
            .collect(Collectors.joining(", "));
    // A slot that has lost its log is useless.
    String dropLost =
        server.layout().version() >= SlotName.MAY_BE_LOST
            ? "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name"
                + " = ANY (ARRAY["
                + names
                + "]::name[]) AND wal_status = 'lost' AND NOT active;\n"
            : "";
    try {
      var _ =
          server
              .sql()
              .probeOrFail(
                  dropLost
                      + "SELECT pg_create_physical_replication_slot(name, true) FROM unnest(ARRAY["
                      + names
                      + "]::name[]) AS name WHERE NOT EXISTS"
                      + " (SELECT FROM pg_replication_slots WHERE slot_name = name);");
    } catch (EnvironmentException refused) {
      step.skipped("no slots were made for the other members: " + refused.getMessage());
    }
  }
}
