package io.ec2cluster.cli;

import com.google.common.util.concurrent.Uninterruptibles;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.UsageException;
import io.ec2cluster.cli.Core.Configured;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs the agent, and starts it anew when its configuration file has changed. Else its promotions
 * and tasks would write back the settings that a later {@code init} has replaced.
 */
final class ReloadingAgent {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /** Until a changed file is read again. */
  private static final Duration RECHECK_DELAY = Duration.ofMillis(250);

  /** Until a file is tried again that the server has refused: a file that it names may be there. */
  private static final int POLLS_BETWEEN_TRIALS = 5;

  private final Supplier<Configured> load;
  private final Function<Configured, Optional<Report>> trial;
  private final BiConsumer<Configured, Runnable> agent;
  private final Runnable ending;
  private final Consumer<String> print;

  /** The file's text when it was last loaded. */
  private Optional<String> loaded = Optional.empty();

  /**
   * Creates it.
   *
   * @param load reads the configuration, and throws a {@link UsageException} if it is wrong
   * @param trial why a configuration does not fit the running server; empty if it does
   * @param agent runs an agent until its thread is interrupted, and reports when it has started
   * @param ending is called before the process ends: after a signal, while the agent still runs
   */
  ReloadingAgent(
      Supplier<Configured> load,
      Function<Configured, Optional<Report>> trial,
      BiConsumer<Configured, Runnable> agent,
      Runnable ending,
      Consumer<String> print) {
    this.load = load;
    this.trial = trial;
    this.agent = agent;
    this.ending = ending;
    this.print = print;
  }

  /** Runs until the thread is interrupted, or an agent ends by itself. */
  void run(Configured first) {
    try {
      follow(first);
    } finally {
      ending.run();
    }
  }

  private void follow(Configured first) {
    Configured working = first;
    first.warnOfCopy(print);
    loaded = working.file().flatMap(ReloadingAgent::read);
    Optional<Configured> next = runUntilChanged(working, adopting(working));
    while (next.isPresent()) {
      Configured changed = next.get();
      AgentListener.LOG.info("the configuration has changed: the agent starts again with it");
      try {
        next = runUntilChanged(changed, adopting(changed));
        working = changed;
      } catch (UsageException wrong) {
        refuse(wrong);
        new AgentVerdict(changed).write(loaded, String.valueOf(wrong.getMessage()));
        next = runUntilChanged(working, () -> {});
      }
    }
  }

  private Runnable adopting(Configured configured) {
    Optional<String> text = loaded;
    return () -> {
      configured.keep();
      new AgentVerdict(configured).write(text, configured.fault().orElse(""));
    };
  }

  /** Returns the next configuration; empty if the agent has ended by itself. */
  private Optional<Configured> runUntilChanged(Configured configured, Runnable started) {
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    Thread thread =
        new Thread(() -> ended.completeAsync(() -> serve(configured, started), Runnable::run));
    thread.setName("agent");
    thread.start();
    boolean interrupted = false;
    try {
      return awaitChange(configured, thread, ended);
    } catch (ExecutionException failed) {
      throw DaemonThreads.causeOf(failed);
    } catch (InterruptedException signal) {
      interrupted = true;
      ending.run();
      throw new InterruptedOperationException("the agent was asked to stop, and has ended", signal);
    } finally {
      thread.interrupt();
      Uninterruptibles.joinUninterruptibly(thread);
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private boolean serve(Configured configured, Runnable started) {
    agent.accept(configured, started);
    return true;
  }

  private Optional<Configured> awaitChange(
      Configured configured, Thread thread, CompletableFuture<Boolean> ended)
      throws ExecutionException, InterruptedException {
    Optional<String> before = configured.file().flatMap(ReloadingAgent::read);
    Optional<Configured> refused = Optional.empty();
    for (int poll = 1;
        !hasEnded(thread, ended, before.equals(loaded) ? POLL_INTERVAL : RECHECK_DELAY);
        poll++) {
      Optional<String> now = configured.file().flatMap(ReloadingAgent::read);
      // A file that is still being written differs from one reading to the next.
      if (now.isPresent() && now.equals(before) && !now.equals(loaded)) {
        loaded = now;
        refused = Optional.empty();
        try {
          Configured changed = load.get();
          Optional<String> why = refusal(configured, changed);
          if (why.isEmpty()) {
            return Optional.of(changed);
          }
          refused = Optional.of(changed);
          refuse(new UsageException(why.get()));
        } catch (UsageException wrong) {
          refuse(wrong);
        }
      } else if (poll % POLLS_BETWEEN_TRIALS == 0
          && refused.isPresent()
          && trial.apply(refused.get()).isEmpty()) {
        return refused;
      }
      before = now;
    }
    return Optional.empty();
  }

  /**
   * The agent would write wrong server settings at the next change of role, where they do harm.
   * With a wrong port or name it would lose sight of a server that works.
   */
  private Optional<String> refusal(Configured working, Configured changed) {
    return trial
        .apply(changed)
        .filter(report -> report.outcome() == Outcome.BAD_USAGE || trial.apply(working).isEmpty())
        .map(Report::message);
  }

  private static boolean hasEnded(Thread thread, CompletableFuture<Boolean> ended, Duration pause)
      throws ExecutionException, InterruptedException {
    thread.join(pause.toMillis());
    return ended.isDone() && ended.get();
  }

  private void refuse(UsageException wrong) {
    print.accept(
        "the agent keeps its settings, because the changed ones are wrong: " + wrong.getMessage());
  }

  /** Empty while it cannot be read, and for a pipe, which can be read only once. */
  static Optional<String> read(String file) {
    try {
      return Files.isRegularFile(Path.of(file))
          ? Optional.of(Files.readString(Path.of(file), StandardCharsets.ISO_8859_1))
          : Optional.empty();
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }
}
