package io.ec2cluster.internal.os.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Stopwatch;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import io.ec2cluster.internal.os.threads.KeptSessions;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Questions to a program that is started when needed and then kept running. It ends with this
 * process at the latest, because its input does. Thread-safe: questions take turns.
 */
final class InteractiveProcess {
  /** The line that follows each answer. */
  private static final String END = "ec2cluster-end-of-answer";

  private static final Duration LOGOUT = Duration.ofSeconds(2);
  private static final int KILLED = 128 + 9;

  private final ProcessCommands commands;
  private final Command command;
  private final Lock turn = new ReentrantLock();
  private Optional<Running> running = Optional.empty();
  private long used;
  private Optional<KeptSessions.Query> lastQuery = Optional.empty();
  private volatile boolean closed;

  /**
   * The program.
   *
   * @param answers ends with an empty one when the program's output does
   */
  private record Running(Process process, BlockingQueue<Optional<String>> answers) {}

  InteractiveProcess(ProcessCommands commands, Command command) {
    this.commands = commands;
    this.command = command;
  }

  /**
   * Asks within the command's time limit. The question must fit into a pipe.
   *
   * @param query who asks; a program that an earlier one has left is replaced if it hesitates
   * @return empty if the program has ended without an answer, or could not be started
   */
  Optional<CommandResult> ask(String question, String echo, Optional<KeptSessions.Query> query)
      throws InterruptedException {
    Stopwatch watch = Stopwatch.createStarted();
    if (!turn.tryLock(left(watch, command.timeout()), TimeUnit.NANOSECONDS)) {
      return Optional.of(timedOut(watch));
    }
    Optional<CommandResult> result = Optional.empty();
    try {
      String input = "%s\n%s %s\n".formatted(question, echo, END);
      boolean inherited = running.isPresent() && !query.equals(lastQuery);
      lastQuery = query;
      if (inherited) {
        result = exchange(input, watch, KeptSessions.patience(command.timeout()));
        if (result.filter(CommandResult::succeeded).isPresent()) {
          return result;
        }
        end();
      }
      result = exchange(input, watch, command.timeout());
      return result;
    } catch (IOException ended) {
      return Optional.empty();
    } finally {
      used = System.nanoTime();
      if (result.isEmpty() || !result.get().succeeded()) {
        // Its late answer would be taken for that of the next question.
        endWithChildren();
      }
      turn.unlock();
      if (closed) {
        close();
      }
    }
  }

  private Optional<CommandResult> exchange(String input, Stopwatch watch, Duration limit)
      throws IOException, InterruptedException {
    Running program = running.isPresent() ? running.get() : start();
    running = Optional.of(program);
    OutputStream pipe = program.process().getOutputStream();
    pipe.write(input.getBytes(UTF_8));
    pipe.flush();
    return Optional.ofNullable(program.answers().poll(left(watch, limit), TimeUnit.NANOSECONDS))
        .map(answer -> answer.map(text -> new CommandResult(0, false, text, "", watch.elapsed())))
        .orElseGet(() -> Optional.of(timedOut(watch)));
  }

  private static long left(Stopwatch watch, Duration limit) {
    return TimeUnit.NANOSECONDS.convert(limit.minus(watch.elapsed()));
  }

  private static CommandResult timedOut(Stopwatch watch) {
    return new CommandResult(KILLED, true, "", "", watch.elapsed());
  }

  private Running start() throws IOException, InterruptedException {
    Process process =
        commands.prepare(command).builder().redirectError(ProcessBuilder.Redirect.DISCARD).start();
    Running program = new Running(process, new LinkedBlockingQueue<>());
    DaemonThreads.start("output-" + process.pid(), () -> read(program));
    return program;
  }

  private static void read(Running program) {
    StringBuilder answer = new StringBuilder();
    try (BufferedReader output = program.process().inputReader(UTF_8)) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        if (line.equals(END)) {
          program.answers().add(Optional.of(answer.toString()));
          answer.setLength(0);
        } else {
          answer.append(line).append('\n');
        }
      }
    } catch (IOException killed) {
      // The same as the end of the output.
    } finally {
      program.answers().add(Optional.empty());
    }
  }

  /** Ends the program if nobody has asked it for so long. */
  void endIfIdle(Duration idle) {
    if (turn.tryLock()) {
      try {
        if (System.nanoTime() - used >= idle.toNanos()) {
          running.ifPresent(program -> endInput(program.process()));
          running = Optional.empty();
        }
      } finally {
        turn.unlock();
      }
    }
  }

  /** Ends the program now, or after the question that is under way. */
  void close() {
    closed = true;
    endIfIdle(Duration.ZERO);
  }

  /** Lets the program log out, or its server would log a lost connection. */
  private static void endInput(Process process) {
    try {
      process.getOutputStream().close();
      var _ =
          process
              .onExit()
              .orTimeout(LOGOUT.toMillis(), TimeUnit.MILLISECONDS)
              .exceptionally(_ -> process.destroyForcibly());
    } catch (IOException ended) {
      process.destroyForcibly();
    }
  }

  private void endWithChildren() {
    List<ProcessHandle> children =
        running.stream().flatMap(program -> program.process().descendants()).toList();
    end();
    children.forEach(ProcessHandle::destroyForcibly);
  }

  private void end() {
    running.ifPresent(program -> program.process().destroyForcibly());
    running = Optional.empty();
  }
}
