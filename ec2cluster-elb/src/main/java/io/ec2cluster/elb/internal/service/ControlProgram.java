package io.ec2cluster.elb.internal.service;

import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.Commands;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The program by which a service manager is controlled.
 *
 * @param commands runs the program
 * @param vector the program, or its path, and its options if any
 */
record ControlProgram(Commands commands, List<String> vector) {
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration RESTART_TIMEOUT = Duration.ofMinutes(10);

  ControlProgram {
    vector = List.copyOf(vector);
  }

  /** Runs a question. */
  CommandResult ask(String... arguments) throws InterruptedException {
    return run(STATUS_TIMEOUT, arguments);
  }

  /** Runs a restart, which may take ten minutes. */
  CommandResult restart(String... arguments) throws InterruptedException {
    return run(RESTART_TIMEOUT, arguments);
  }

  private CommandResult run(Duration within, String... arguments) throws InterruptedException {
    List<String> tokens = Stream.concat(vector.stream(), Stream.of(arguments)).toList();
    return commands.run(Command.of(tokens).within(within));
  }
}
