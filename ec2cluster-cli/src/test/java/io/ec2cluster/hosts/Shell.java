package io.ec2cluster.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.ImmutableList;
import com.google.common.io.Resources;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs the programs and scripts that hosts are made with. */
final class Shell {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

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
    try {
      Path output = Files.createTempFile("hosts", ".out");
      Process process =
          builder(command)
              .redirectInput(new File("/dev/null"))
              .redirectOutput(output.toFile())
              .start();
      try {
        boolean ended = process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        String text = new String(Files.readAllBytes(output), UTF_8).strip();
        return new Result(ended ? process.exitValue() : -1, text);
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
