package io.ec2cluster.internal.os.host;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.doctor.Inspection;
import io.ec2cluster.host.Machine;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.calendar.UnitCommand;
import io.ec2cluster.internal.os.file.AtomicFile;
import io.ec2cluster.internal.os.process.ExitText;
import io.ec2cluster.internal.os.state.StartPermit;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Prevents the init system from starting an engine as primary without the role record. If systemd
 * is running, this process is root and the engine has a unit, a drop-in makes the unit call {@code
 * lease check --start} first: an {@code ExecCondition=} that exits with code 1 to 254 skips the
 * unit, 255 fails it (systemd.service(5)). Otherwise a note says what to switch off.
 */
public final class BootGuard {
  /** What the file of {@link #recording} holds from a start on. */
  public static final String RUNNING = "running";

  /** What it holds once the server has ended in order. */
  public static final String STOPPED = "stopped";

  /**
   * An operation that has just made the check itself leaves a permit. If the check ends with
   * anything but yes or no (no Java, a broken configuration), the unit fails, so that a {@code
   * Restart=} tries again. What the check prints goes to the journal.
   */
  private static final String CONDITION =
      StartPermit.REDEEM + "; \"$@\"; case $? in 0) exit 0;; 10) exit 10;; *) exit 255;; esac";

  /** Synced, because the file has to report a loss of power too. */
  private static final String BEGINS =
      "umask 022; mkdir -p \"${0%/*}\"; echo " + RUNNING + " >\"$0\"; sync \"$0\" \"${0%/*}\"";

  /** Also runs after a start that was refused (systemd.exec(5), $SERVICE_RESULT). */
  private static final String ENDS =
      "[ \"$SERVICE_RESULT $EXIT_CODE\" != 'success exited' ] || echo " + STOPPED + " >\"$0\"";

  /** A process outside the unit is not meant: the file may be stale, or of a start by hand. */
  private static final String INTERRUPTS =
      "exec 2>/dev/null; [ -f \"$0\" ] && read -r pid <\"$0\""
          + " && [ \"$(cat \"/proc/$pid/cgroup\")\" = \"$(cat /proc/self/cgroup)\" ]"
          + " && kill -INT \"$pid\"; exit 0";

  private final OperationContext context;
  private final Machine machine;
  private final String engine;
  private final Optional<String> unit;
  private final String advice;
  private final List<String> further;

  /**
   * Creates the guard of an engine's server.
   *
   * @param engine the engine's id
   * @param unit the systemd unit that starts the server, if there is one
   * @param advice what the user has to switch off if there is no systemd unit to guard
   */
  public BootGuard(
      OperationContext context,
      Machine machine,
      String engine,
      Optional<String> unit,
      String advice) {
    this(context, machine, engine, unit, advice, List.of());
  }

  private BootGuard(
      OperationContext context,
      Machine machine,
      String engine,
      Optional<String> unit,
      String advice,
      List<String> further) {
    this.context = context;
    this.machine = machine;
    this.engine = engine;
    this.unit = unit;
    this.advice = advice;
    this.further = List.copyOf(further);
  }

  /** A copy whose drop-in also removes a file, as root, before each start. */
  public BootGuard removing(Path file) {
    // '-' ignores a missing file, '+' runs the command as root.
    return with("ExecStartPre=-+/bin/rm -f " + UnitCommand.of(List.of(file.toString())));
  }

  /**
   * A copy whose drop-in also writes {@link #RUNNING} into a file before each start, and {@link
   * #STOPPED} after an exit with code 0. So the file distinguishes a crash from a stop, also after
   * a boot.
   */
  public BootGuard recording(Path file) {
    return with("ExecStartPre=-+" + shell(BEGINS, file), "ExecStopPost=-+" + shell(ENDS, file));
  }

  /** A copy whose drop-in also keeps systemd from killing a server that loads or saves for long. */
  public BootGuard withoutTimeLimits() {
    return with("TimeoutStartSec=infinity", "TimeoutStopSec=infinity");
  }

  /**
   * A copy whose drop-in also clears the unit's stop commands, so that systemd sends its signal.
   */
  public BootGuard stoppingBySignal() {
    return with("ExecStop=");
  }

  /**
   * A copy whose drop-in also sends SIGINT to a server that still runs when its unit has stopped.
   * systemd then sends its own signal once more, to all that is left.
   *
   * @param pidFile has the server's process id in its first line
   */
  public BootGuard interrupting(Path pidFile) {
    return with("ExecStopPost=-" + shell(INTERRUPTS, pidFile));
  }

  private static String shell(String script, Path file) {
    return "/bin/sh -c " + UnitCommand.of(List.of(script, file.toString()));
  }

  private BootGuard with(String... lines) {
    List<String> all = new ArrayList<>(further);
    all.addAll(List.of(lines));
    return new BootGuard(context, machine, engine, unit, advice, all);
  }

  /** The step that installs the guard. */
  public Step step() {
    return Step.named(usesUnit() ? "guard the start at boot" : "say what the start at boot needs")
        .description(
            usesUnit()
                ? "Let " + unit.orElseThrow() + " ask for the role record first, by " + dropIn()
                : "Say how to keep the server from starting at boot without ec2cluster")
        .doneIf(() -> usesUnit() && isWritten())
        .action(this::guard);
  }

  /**
   * Checks what {@link #step} installs. Without it, the finding is only a warning: before {@code
   * init} it is normal, and a repeated {@code init} installs it.
   */
  public Inspection inspection() {
    return new Inspection(
        "start at boot", "run 'ec2cluster init', which writes the guard", this::check);
  }

  private Finding check() {
    if (unit.isEmpty() || !machine.systemdRuns()) {
      return Finding.notChecked(
          "cannot tell what starts the server at boot (no unit, or no systemd): " + advice);
    }
    if (Files.exists(dropIn()) && !Files.isReadable(dropIn())) {
      return Finding.notChecked("user '" + machine.user() + "' cannot read " + dropIn());
    }
    if (isWritten()) {
      return Finding.ok(unit.orElseThrow() + " asks for the role record first, by " + dropIn());
    }
    return Finding.warning(
        Files.exists(dropIn())
            ? dropIn() + " is out of date: it runs another command than this configuration needs"
            : unit.orElseThrow()
                + " could start as a second primary at boot, because it does not check the role record first",
        "run 'ec2cluster init' as root, which writes " + dropIn() + "; until then: " + advice);
  }

  private void guard(StepContext step) throws InterruptedException {
    if (!usesUnit()) {
      step.note(
          "boot start: "
              + advice
              + " ('ec2cluster lease check --start' answers 0 if it may start)");
      return;
    }
    try {
      Files.createDirectories(dropIn().resolveSibling(""));
      // systemd shows a unit to every user anyway, and warns of a file that they cannot read.
      new AtomicFile(dropIn()).write(content(), AtomicFile.WORLD_READABLE);
    } catch (IOException failure) {
      throw OwnedFiles.failed("writing", dropIn(), failure);
    }
    CommandResult reload =
        context.commands().run(Command.of(List.of("systemctl", "daemon-reload")));
    if (!reload.succeeded()) {
      throw new EnvironmentException(
          "letting systemd read %s failed: systemctl daemon-reload %s"
              .formatted(dropIn(), ExitText.of(reload, 5)));
    }
  }

  private boolean isWritten() {
    String found = OwnedFiles.read(dropIn());
    return !found.isEmpty() && found.equals(content());
  }

  private boolean usesUnit() {
    return unit.isPresent() && machine.systemdRuns() && machine.privileged();
  }

  private Path dropIn() {
    return machine.at("/etc/systemd/system/" + unit.orElseThrow() + ".d/ec2cluster.conf");
  }

  private String content() {
    String permit = StartPermit.CHECKED.file(context).toString();
    List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", CONDITION, permit));
    command.addAll(StartPermit.check(context, engine));
    List<String> lines = new ArrayList<>();
    lines.add("# Written by ec2cluster: this server starts only if the role record allows it.");
    lines.add("[Unit]");
    lines.add("Wants=network-online.target");
    lines.add("After=network-online.target");
    // A start by init would else join the boot's job, and share its refusal. Only init waits: this
    // unit does not, so init can start and stop it.
    lines.add("Before=ec2cluster-init.service");
    lines.add("[Service]");
    // '+' runs the check as root, whatever the unit's User= says, because it reads ec2cluster's
    // configuration.
    lines.add("ExecCondition=+" + UnitCommand.of(command));
    lines.addAll(further);
    return String.join("\n", lines) + "\n";
  }
}
