package io.ec2cluster.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.google.common.collect.ImmutableList;
import com.google.common.hash.Hashing;
import com.google.common.io.Resources;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs the programs and scripts that hosts are made with. */
final class Shell {
  /** Only against hangs. On full processors a set-up or a rolling restart takes over 4 minutes. */
  private static final Duration TIMEOUT = Duration.ofMinutes(8);

  private Shell() {}

  /**
   * How a program has ended.
   *
   * @param output all that it printed, errors too
   */
  record Result(int exitCode, String output) {
    boolean succeeded() {
      return exitCode == 0;
    }

    /** The output of a program that had to succeed. */
    String orFail(String what) {
      if (!succeeded()) {
        throw new AssertionError("exit code %d of %s%n%s".formatted(exitCode, what, output));
      }
      return output;
    }
  }

  /** The text of a file beside these classes. */
  static String resource(String name) {
    try {
      return Resources.toString(Resources.getResource(Shell.class, name), UTF_8);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** The place in the user's cache for what a recipe makes. Another recipe gets another place. */
  static Path cached(String name, String recipe) {
    String hash = Hashing.sha256().hashString(recipe, UTF_8).toString().substring(0, 12);
    String cache =
        System.getenv().getOrDefault("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache");
    return Path.of(cache, "ec2cluster", name + "-" + hash);
  }

  /** The command that runs a script, which ends at its first failure. */
  static ImmutableList<String> script(String text, Object... arguments) {
    ImmutableList.Builder<String> words = ImmutableList.builder();
    words.add("sh", "-euc", text, "script");
    for (Object argument : arguments) {
      words.add(argument.toString());
    }
    return words.build();
  }

  /** Runs a script on this machine that has to succeed. */
  static String run(String text, Object... arguments) {
    return attempt(script(text, arguments)).orFail(text);
  }

  /** Runs a command to its end. Its output goes to a file, which a daemon may keep open. */
  static Result attempt(List<String> command) {
    return attempt(command, TIMEOUT);
  }

  static Result attempt(List<String> command, Duration timeout) {
    try {
      Path output = Files.createTempFile("hosts", ".out");
      Process process =
          builder(command)
              .redirectInput(new File("/dev/null"))
              .redirectOutput(output.toFile())
              .start();
      try {
        if (!process.waitFor(timeout.toSeconds(), TimeUnit.SECONDS)) {
          String where = endHanging(process);
          // No AssertionError, which Await would take for "not yet".
          throw new IllegalStateException(
              "a command hangs after %s:%n%s%n%s".formatted(timeout, where, read(output)));
        }
        return new Result(process.exitValue(), read(output));
      } finally {
        process.destroyForcibly();
        Files.delete(output);
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted: " + command, interrupted);
    }
  }

  private static String read(Path output) throws IOException {
    return new String(Files.readAllBytes(output), UTF_8).strip();
  }

  /** Lists what a command consists of, and ends it. SIGQUIT makes Java print its threads first. */
  private static String endHanging(Process process) {
    String ids =
        Stream.concat(Stream.of(process.toHandle()), process.descendants())
            .map(one -> Long.toString(one.pid()))
            .collect(joining(","));
    String script =
        """
        ps -o pid,stat,wchan:24,args -p "$1" | cut -c -300
        ps -o pid=,comm= -p "$1" | awk '$2 == "java" { print $1 }' | xargs -r kill -QUIT
        sleep 3
        echo "$1" | tr , ' ' | xargs kill -KILL
        """;
    return attempt(script(script, ids)).output();
  }

  /** Starts a command whose input and output are pipes. */
  static Process start(List<String> command) {
    try {
      return builder(command).start();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static ProcessBuilder builder(List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().merge("PATH", "/usr/sbin:/sbin", (own, more) -> own + ":" + more);
    return builder;
  }
}
