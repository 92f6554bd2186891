package io.ec2cluster.postgres.internal.backup;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.postgres.internal.server.ArchiveCommands;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.ServerPrograms;
import io.ec2cluster.postgres.internal.server.SkippedTimelines;
import io.ec2cluster.postgres.internal.server.TemporaryFolder;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;

/** Keeps the numbers of timelines in the archive unique and without gaps. */
public final class ArchivedTimelines {
  private static final Duration CHECK_VALID = Duration.ofSeconds(30);
  private static final Duration TIMEOUT = Duration.ofSeconds(ArchiveCommands.HISTORY_SECONDS);

  /** The exit code for a missing file. Errors have higher ones (source, {@code cmdArchiveGet}). */
  static final int MISSING = 1;

  private final Server server;
  private final PgBackRest program;
  private final ArchiveCommands commands;
  private final Path note;

  public ArchivedTimelines(Server server) {
    this.server = server;
    this.program = new PgBackRest(server);
    this.commands = new ArchiveCommands(server);
    this.note = commands.folder().resolve("missing-history");
  }

  /** Notes the first later timeline that the archive lacks, so that a promotion need not ask. */
  public void check() throws InterruptedException {
    try {
      OwnedFiles.delete(note);
      int timeline = server.data().newestHistory() + 1;
      while (has(server.data().history(timeline))) {
        timeline++;
      }
      server.files().write(note, String.valueOf(server.data().history(timeline).getFileName()));
    } catch (IOException | EnvironmentException unknown) {
      // The promotion asks again.
    }
  }

  /** The first timeline above those of the data and of a recent {@link #check}. Asks nobody. */
  public int firstUnused() {
    return checked().orElseGet(() -> server.data().newestHistory() + 1);
  }

  private OptionalInt checked() {
    try {
      String name = OwnedFiles.read(note);
      boolean valid =
          name.matches("[0-7][0-9A-F]{7}\\.history")
              && ArchivedLog.timeline(name) > server.data().newestHistory()
              && Files.getLastModifiedTime(note)
                  .toInstant()
                  .isAfter(server.context().time().now().minus(CHECK_VALID));
      return valid ? OptionalInt.of(ArchivedLog.timeline(name)) : OptionalInt.empty();
    } catch (IOException | EnvironmentException unreadable) {
      return OptionalInt.empty();
    }
  }

  /**
   * Lets {@link ArchiveCommands#historyCommand} work, or no longer. A failure must not stop a
   * promotion.
   */
  public void markPromotion(boolean underWay) {
    try {
      if (!underWay) {
        OwnedFiles.delete(commands.promoting());
      } else if (commands.isOn() && checked().isEmpty()) {
        server.files().write(commands.promoting(), "");
      }
    } catch (IOException | EnvironmentException unwritable) {
      // The server then numbers its timeline by the histories that it has itself.
    }
  }

  /**
   * Archives the {@link SkippedTimelines}, for a time when no client waits. ec2cluster's restores
   * name their timeline, but one by hand to the latest would end at the gap.
   */
  public List<Step> fillingGaps() {
    return commands.isOn()
        ? List.of(
            Step.named("archive the skipped timelines")
                .description(
                    "Give the archive a history for each timeline that a promotion has skipped")
                .action(this::fillGaps))
        : List.of();
  }

  private void fillGaps(StepContext step) throws InterruptedException {
    try {
      for (Path history : new SkippedTimelines(server).used()) {
        Path done =
            history.resolveSibling("archive_status").resolve(history.getFileName() + ".done");
        if (!Files.exists(done)) {
          // pgBackRest would overwrite a real history.
          if (!has(history)) {
            server
                .programs()
                .require(program.push(history).within(TIMEOUT), "archiving " + history);
          }
          server.files().write(done, "");
        }
      }
    } catch (EnvironmentException failed) {
      step.note(
          "a restore by pgBackRest alone needs --target-timeline until the next backup: "
              + failed.getMessage());
    }
  }

  /** Whether the archive has a history of this name. */
  public boolean has(Path history) throws InterruptedException {
    String name = String.valueOf(history.getFileName());
    try (TemporaryFolder folder = new TemporaryFolder(server)) {
      Command get =
          program.get(program.to(), program.stanza(), folder.path().resolve(name)).within(TIMEOUT);
      CommandResult result = server.programs().run(get);
      if (!result.succeeded() && result.exitCode() != MISSING) {
        throw ServerPrograms.failed(get, "asking the archive for " + name, result);
      }
      return result.succeeded();
    }
  }
}
