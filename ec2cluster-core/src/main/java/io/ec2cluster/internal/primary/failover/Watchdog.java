package io.ec2cluster.internal.primary.failover;

import com.google.common.collect.ImmutableList;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.os.process.Proc;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A small process that kills this node's engine when the write lease is over. The agent cannot do
 * that itself, because it may be frozen or dead by then. The process outlives the agent, and goes
 * on killing, because a promotion or the init system may start the engine again. It ends when the
 * write lease is retired, when a {@link WriteFence} ends it, or when engine and state directory are
 * both gone. Not thread-safe.
 */
public final class Watchdog {
  /** The programs that the watchdog needs beside the shell. */
  public static final ImmutableList<String> PROGRAMS = ImmutableList.of("setsid", "sleep");

  private static final String NAME = "ec2cluster-watchdog";

  /**
   * Compares the write lease with the uptime once a second, because each pause costs a process.
   * From a second before the write lease's end on it does so four times a second.
   */
  private static final String SCRIPT =
      """
      trap '' HUP INT
      exec >/dev/null 2>&1
      { echo -1000 >/proc/self/oom_score_adj; } 2>/dev/null
      read -r boot </proc/sys/kernel/random/boot_id
      lease=$1 home=$2
      shift 2
      while :; do
        of= end= retired=
        { read -r of end <"$lease"; } 2>/dev/null
        [ "$of" = "$boot" ] || end=0
        read -r up rest </proc/uptime
        { read -r retired rest <"$lease.retired"; } 2>/dev/null
        [ "$retired" != "$boot" ] || exit
        now=${up%.*}${up#*.} pause=0.25
        case $end in
          endless) pause=1 ;;
          '' | *[!0-9]*) "$@" && [ ! -d "$home" ] && exit ;;
          *) [ "$now" -lt "$end" ] || { "$@" && [ ! -d "$home" ] && exit; }
             [ "$now" -gt $((end - 125)) ] || pause=1 ;;
        esac
        LC_ALL=C sleep $pause
      done
      """;

  private final Path lease;
  private final Path stateDirectory;
  private final List<String> kill;
  private Optional<ProcessHandle> process = Optional.empty();

  /**
   * The watchdog of one engine, which may already run.
   *
   * @param kill the command that kills the engine, see {@link
   *     io.ec2cluster.spi.EngineNode#killCommand}
   */
  public Watchdog(WriteLeaseFile writeLease, List<String> kill) {
    this.lease = writeLease.path().toAbsolutePath();
    this.stateDirectory = writeLease.stateDirectory().toAbsolutePath();
    this.kill = List.copyOf(kill);
  }

  /** Whether the watchdog runs. */
  public boolean runs() {
    if (process.isEmpty() || !process.get().isAlive()) {
      process = ProcessHandle.allProcesses().filter(this::isOwn).findFirst();
    }
    return process.isPresent();
  }

  /**
   * Starts the watchdog, unless it runs. Afterwards other processes find it too.
   *
   * @throws EnvironmentException if it cannot be started
   */
  public void start() {
    if (runs()) {
      return;
    }
    List<String> command =
        ImmutableList.<String>builder()
            // A session of its own, so that Ctrl-C in a terminal does not end it with the agent.
            .add(
                "setsid",
                "/bin/sh",
                "-c",
                SCRIPT,
                NAME,
                lease.toString(),
                stateDirectory.toString())
            .addAll(kill)
            .build();
    try {
      Process started =
          new ProcessBuilder(command)
              .directory(new File("/"))
              .redirectErrorStream(true)
              .redirectInput(new File("/dev/null"))
              .start();
      process = Optional.of(started.toHandle());
      // While setsid turns into the shell, the process has an empty command line (Linux,
      // fs/proc/base.c, get_mm_cmdline), and nobody could find it. The shell closes its output.
      try (InputStream output = started.getInputStream()) {
        output.transferTo(OutputStream.nullOutputStream());
      }
    } catch (IOException failure) {
      throw new EnvironmentException(
          "cannot start the watchdog, without which nobody may take over from this node: "
              + failure.getMessage(),
          failure);
    }
  }

  /** Ends the watchdog's sleep, because the write lease has ended early. */
  void wake() {
    ProcessHandle.allProcesses()
        .filter(this::isOwn)
        .flatMap(ProcessHandle::children)
        .filter(
            child -> Proc.read(child.pid(), "cmdline").equals(String.join("\0", "sleep", "1", "")))
        .forEach(ProcessHandle::destroyForcibly);
  }

  /** Ends the watchdog and any kill under way, even if another process has started the watchdog. */
  public void end() {
    // A shell that has forked looks like a second watchdog for a moment.
    for (ProcessHandle own : ProcessHandle.allProcesses().filter(this::isOwn).toList()) {
      List<ProcessHandle> children = own.descendants().toList();
      own.destroyForcibly();
      children.forEach(ProcessHandle::destroyForcibly);
    }
    process.ifPresent(ProcessHandle::destroyForcibly);
    process = Optional.empty();
  }

  private boolean isOwn(ProcessHandle other) {
    return Proc.read(other.pid(), "cmdline").contains("\0" + NAME + "\0" + lease + "\0");
  }
}
