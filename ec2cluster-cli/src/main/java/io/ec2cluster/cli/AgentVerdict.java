package io.ec2cluster.cli;

import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.ProgressListener;
import io.ec2cluster.Time;
import io.ec2cluster.UsageException;
import io.ec2cluster.cli.Core.Configured;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.text.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * What the running agent has made of the configuration file, as a note in the state directory. An
 * agent that keeps its earlier settings would write them back into the server.
 */
final class AgentVerdict {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(5);
  private static final int LINES = 4;

  private final Optional<String> file;
  private final Optional<Path> note;

  AgentVerdict(Configured configured) {
    this.file = configured.file();
    this.note =
        file.map(name -> ConfigurationCopy.tagOf(Path.of(name)))
            .flatMap(
                name -> configured.stateDirectory().map(folder -> folder.resolve("agent-" + name)));
  }

  /**
   * Called by the agent.
   *
   * @param text the content of the file
   * @param refusal why the agent cannot run with it; empty if it does
   */
  void write(Optional<String> text, String refusal) {
    if (note.isEmpty() || text.isEmpty()) {
      return;
    }
    String pid = Long.toString(ProcessHandle.current().pid());
    try {
      Files.createDirectories(note.get().resolveSibling(""));
      new OwnedFiles(Optional.empty(), new Random())
          .write(
              note.get(),
              String.join(
                  "\n",
                  pid,
                  Long.toString(start(ProcessHandle.current())),
                  Sha256.of(text.get()),
                  refusal));
    } catch (IOException | EnvironmentException unwritable) {
      // The agent reports its state directory by itself.
    }
  }

  /** Whether an agent runs with another text than the file has now. */
  boolean isLacking() {
    return !refusal().equals(Optional.of(""));
  }

  /**
   * Waits until the agent runs with the file.
   *
   * @throws UsageException if it cannot
   */
  void await(Time time, ProgressListener progress) throws InterruptedException {
    progress.progress("reload", "waiting for the agent to read " + file.orElseThrow());
    long end = time.nanos() + TIMEOUT.toNanos();
    for (Optional<String> why = refusal(); !why.equals(Optional.of("")); why = refusal()) {
      if (why.isPresent()) {
        throw new UsageException(
            "the agent cannot run with %s: %s. Nothing was changed. Correct the file, or restart the agent once the cause is gone"
                .formatted(file.orElseThrow(), why.get()));
      }
      if (time.nanos() - end > 0) {
        throw new DeadlineException(
            "the agent has not taken %s within %d s: see its log, then run this again. Nothing was changed"
                .formatted(file.orElseThrow(), TIMEOUT.toSeconds()));
      }
      time.sleep(PAUSE);
    }
  }

  /** The empty text if no agent is known to object; nothing while one has not judged the file. */
  private Optional<String> refusal() {
    List<String> lines = Splitter.on('\n').limit(LINES).splitToList(read());
    Optional<String> text = file.flatMap(ReloadingAgent::read);
    boolean runs =
        lines.size() == LINES
            && Optional.ofNullable(Longs.tryParse(lines.get(0)))
                .flatMap(ProcessHandle::of)
                .filter(agent -> isSame(start(agent), lines.get(1)))
                .isPresent();
    if (!runs || text.isEmpty()) {
      return Optional.of("");
    }
    return lines.get(2).equals(Sha256.of(text.get()))
        ? Optional.of(lines.get(3))
        : Optional.empty();
  }

  private String read() {
    try {
      return note.map(OwnedFiles::read).orElse("");
    } catch (EnvironmentException notForThisUser) {
      return "";
    }
  }

  private static long start(ProcessHandle process) {
    return process.info().startInstant().orElse(Instant.EPOCH).getEpochSecond();
  }

  /** Tells a process from a later one with its id. Start times move when the clock is corrected. */
  private static boolean isSame(long start, String noted) {
    Long then = Longs.tryParse(noted);
    return then != null && Math.abs(start - then) <= CLOCK_TOLERANCE.toSeconds();
  }
}
