package io.ec2cluster.host;

import com.google.common.collect.ImmutableList;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.internal.os.threads.TimeLimit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * The command that kills a server at once, for {@link io.ec2cluster.spi.EngineNode#killCommand}. It
 * finds the server's processes as proc(5) shows them: by the program's name and the working
 * directory. So it also kills processes that were started after the command was made, and spares a
 * person's shell in that directory.
 */
public final class ServerKill {
  private static final String SCRIPT =
      """
      directory=$1
      shift
      found=no
      for process in /proc/[0-9]*; do
        name=
        { read -r name <"$process/comm"; } 2>/dev/null
        for program; do
          case $name in "$program"*)
            if [ "$process/cwd" -ef "$directory" ]; then
              found=yes
              kill -KILL "${process#/proc/}" 2>/dev/null
            fi ;;
          esac
        done
      done
      [ "$found" = no ]
      """;

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private ServerKill() {}

  /**
   * The command. It exits with code 0 if there was nothing left to kill.
   *
   * @param directory the working directory of all the server's processes
   * @param programs how the names of its programs begin
   */
  public static List<String> command(Path directory, List<String> programs) {
    return ImmutableList.<String>builder()
        .add("/bin/sh", "-c", SCRIPT, "ec2cluster-kill", directory.toString())
        .addAll(programs)
        .build();
  }

  /**
   * Kills processes from this one, until none is left.
   *
   * @param owner whose they are, for the message
   * @throws EnvironmentException if one is still there after some seconds
   */
  public static void killAll(Supplier<List<Long>> pids, String owner, Time time)
      throws InterruptedException {
    TimeLimit limit = TimeLimit.of(time, TIMEOUT, "");
    for (List<Long> left = pids.get(); !left.isEmpty(); left = pids.get()) {
      if (limit.isOver()) {
        throw new EnvironmentException(
            "processes %s of %s are still there after SIGKILL: see what they wait for (ps -o stat,wchan), then run this again"
                .formatted(left, owner));
      }
      left.forEach(pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly));
      time.sleep(POLL_INTERVAL);
    }
  }
}
