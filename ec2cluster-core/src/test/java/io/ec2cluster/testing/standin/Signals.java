package io.ec2cluster.testing.standin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.stream.Collectors;

/** Sends processes signals that Java has no call for. */
public final class Signals {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private Signals() {}

  /**
   * Sends one, by the shell: it has {@code kill} built in, and not every machine a program.
   *
   * @param signal its name without {@code SIG}, such as {@code STOP}
   */
  public static void send(String signal, ProcessHandle... processes)
      throws IOException, InterruptedException {
    String command =
        Arrays.stream(processes)
            .map(process -> Long.toString(process.pid()))
            .collect(Collectors.joining(" ", "kill -" + signal + " ", ""));
    Process kill = new ProcessBuilder("/bin/sh", "-c", command).inheritIO().start();
    assertThat(kill.waitFor()).as(command).isZero();
  }

  /**
   * Stops processes of ec2cluster, but not in the middle of a write to the local back end. They
   * would keep its lock and so stop all other nodes, which a frozen machine cannot do to AWS.
   */
  public static void freeze(ProcessHandle... processes) throws IOException, InterruptedException {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    send("STOP", processes);
    for (ProcessHandle process : processes) {
      awaitStopped(process, end);
      while (hasOpenedLock(process)) {
        send("CONT", process);
        send("STOP", process);
        awaitStopped(process, end);
      }
    }
  }

  private static void awaitStopped(ProcessHandle process, long end) throws InterruptedException {
    do {
      assertThat(end - System.nanoTime()).as("time left to freeze %s", process).isPositive();
      Thread.sleep(1);
    } while (!hasStopped(process));
  }

  /** The signal takes effect only when the process is scheduled. See proc_pid_stat(5). */
  private static boolean hasStopped(ProcessHandle process) {
    try {
      String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"));
      char state = stat.charAt(stat.lastIndexOf(')') + 2);
      return state != 'R' && state != 'S';
    } catch (IOException ended) {
      return true;
    }
  }

  private static boolean hasOpenedLock(ProcessHandle process) {
    File[] descriptors = new File("/proc/" + process.pid() + "/fd").listFiles();
    return descriptors != null && Arrays.stream(descriptors).anyMatch(Signals::isLock);
  }

  private static boolean isLock(File descriptor) {
    try {
      return Files.readSymbolicLink(descriptor.toPath()).endsWith(".lock");
    } catch (IOException closed) {
      return false;
    }
  }
}
