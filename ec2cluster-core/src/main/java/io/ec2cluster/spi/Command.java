package io.ec2cluster.spi;

import com.google.common.collect.ImmutableMap;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A program to run. Secrets belong in {@code environment}, {@code input} or files, never in the
 * arguments.
 *
 * @param arguments the argument vector, the program first
 * @param environment variables added to the inherited environment
 * @param withheld name prefixes of variables that are not inherited; none by default
 * @param directory the working directory; by default the current one
 * @param user the user to run as, if this process is root and should not run the program as root
 * @param input its standard input; none by default
 * @param timeout how long it may take
 * @param wholeOutput whether its standard output is never cut: more than 256 MiB is a failure
 */
public record Command(
    List<String> arguments,
    Map<String, String> environment,
    List<String> withheld,
    Optional<Path> directory,
    Optional<String> user,
    Optional<String> input,
    Duration timeout,
    boolean wholeOutput) {
  /** Copies the collections and refuses an empty argument vector. */
  public Command {
    arguments = List.copyOf(arguments);
    environment = ImmutableMap.copyOf(environment);
    withheld = List.copyOf(withheld);
    if (arguments.isEmpty() || arguments.get(0).isBlank()) {
      throw new IllegalArgumentException("a command needs a program: " + arguments);
    }
  }

  /** A command of whose output only the end is kept. */
  public Command(
      List<String> arguments,
      Map<String, String> environment,
      List<String> withheld,
      Optional<Path> directory,
      Optional<String> user,
      Optional<String> input,
      Duration timeout) {
    this(arguments, environment, withheld, directory, user, input, timeout, false);
  }

  /** A command with a time limit of one minute and defaults for everything else. */
  public static Command of(List<String> arguments) {
    return new Command(
        arguments,
        Map.of(),
        List.of(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Duration.ofMinutes(1));
  }

  /** A copy with these environment variables added. */
  public Command withEnvironment(Map<String, String> added) {
    Map<String, String> all =
        ImmutableMap.<String, String>builder().putAll(environment).putAll(added).buildKeepingLast();
    return new Command(arguments, all, withheld, directory, user, input, timeout, wholeOutput);
  }

  /**
   * A copy that does not inherit variables whose names start with this prefix. Variables added
   * explicitly stay.
   */
  public Command withoutInherited(String beginning) {
    List<String> all = Stream.concat(withheld.stream(), Stream.of(beginning)).toList();
    return new Command(arguments, environment, all, directory, user, input, timeout, wholeOutput);
  }

  /** A copy that runs in this directory. */
  public Command in(Path newDirectory) {
    return new Command(
        arguments,
        environment,
        withheld,
        Optional.of(newDirectory),
        user,
        input,
        timeout,
        wholeOutput);
  }

  /** A copy that runs as this user. */
  public Command as(Optional<String> newUser) {
    return new Command(
        arguments, environment, withheld, directory, newUser, input, timeout, wholeOutput);
  }

  /** A copy with this standard input. */
  public Command withInput(String text) {
    return new Command(
        arguments, environment, withheld, directory, user, Optional.of(text), timeout, wholeOutput);
  }

  /** A copy with another time limit. */
  public Command within(Duration newTimeout) {
    return new Command(
        arguments, environment, withheld, directory, user, input, newTimeout, wholeOutput);
  }

  /** A copy for a program whose output is parsed, and is therefore never cut. */
  public Command withWholeOutput() {
    return new Command(arguments, environment, withheld, directory, user, input, timeout, true);
  }
}
