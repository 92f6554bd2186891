package io.ec2cluster.postgres.internal.standby;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.primary.Site;
import io.ec2cluster.postgres.internal.backup.PgBackRest;
import io.ec2cluster.postgres.internal.backup.PostgresBackups;
import io.ec2cluster.postgres.internal.backup.SourceRepository;
import io.ec2cluster.postgres.internal.server.ArchiveCommands;
import io.ec2cluster.postgres.internal.server.Server;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Looks for a {@link Mark} in this cluster's own repository. A node remembers the last answer, so a
 * mark that it has seen holds while the repository is silent.
 */
final class MarkWatch {
  private static final Duration PATIENCE = Duration.ofSeconds(5);
  private static final Duration RECENT = Duration.ofSeconds(30);

  /** For this long a replica that has seen a final mark does not try to take over. */
  private static final Duration DISCOURAGED = Duration.ofMinutes(10);

  private final Server server;
  private final PgBackRest program;
  private final Path seen;

  MarkWatch(Server server) {
    this.server = server;
    this.program = new PgBackRest(server);
    this.seen = program.folder().resolve("replaced");
  }

  /** The objection to a primary here. */
  Optional<String> look(boolean clientsWait) throws InterruptedException {
    if (!canBeMarked()) {
      return Optional.empty();
    }
    if (clientsWait && isYoungerThan(RECENT)) {
      return objection(remembered());
    }
    try {
      String mark =
          read(clientsWait ? Duration.ofSeconds(ArchiveCommands.HISTORY_SECONDS) : PATIENCE);
      if (clientsWait || !mark.equals(remembered())) {
        remember(mark);
      }
      return objection(mark);
    } catch (EnvironmentException | UsageException unknown) {
      server
          .context()
          .progress()
          .progress(
              "whether a standby cluster has replaced this one is not known: "
                  + String.valueOf(unknown.getMessage()).lines().findFirst().orElse(""));
      if (clientsWait) {
        remember(remembered());
      }
      return objection(remembered());
    }
  }

  /** The objection to a primary that runs. A provisional mark is none, and is not remembered. */
  Optional<String> lookForFinal() throws InterruptedException {
    if (!canBeMarked()) {
      return Optional.empty();
    }
    String mark;
    try {
      mark = read(PATIENCE);
    } catch (EnvironmentException | UsageException unknown) {
      // The health checks of the backups report a repository that cannot be read.
      mark = remembered();
    }
    boolean isFinal = isFinal(mark);
    if ((isFinal || mark.isBlank()) && !mark.equals(remembered())) {
      remember(mark);
    }
    return isFinal ? objection(mark) : Optional.empty();
  }

  private static boolean isFinal(String mark) {
    return !mark.isBlank() && Mark.parse(mark).map(Mark::isFinal).orElse(true);
  }

  /** Data that has no such folder beside it has not been this cluster's yet. */
  private boolean canBeMarked() {
    return program.isOn() && Files.exists(program.folder()) && !server.data().isEmpty();
  }

  /** {@link #look} from memory, for a replica's standing. */
  Optional<String> lately() {
    return seen.toFile().length() > 0 && isYoungerThan(isFinal(remembered()) ? DISCOURAGED : RECENT)
        ? objection(remembered())
        : Optional.empty();
  }

  /** Fails unless the repository says that there is no mark. */
  void requireNone() throws InterruptedException {
    Optional<String> objection = objection(read(PATIENCE));
    if (objection.isPresent()) {
      throw new RefusedException(objection.get());
    }
  }

  /** Takes the mark out of the repository. */
  void remove() throws InterruptedException {
    if (SourceRepository.Past.find(server).filter(past -> !past.mark().isBlank()).isPresent()) {
      new PostgresBackups(() -> server).note(Site.REPLACED, "");
    }
    forget();
  }

  void forget() {
    OwnedFiles.deleteTree(seen);
  }

  /** The single call needs data that the repository knows, which an upgrade takes away. */
  private String read(Duration timeout) throws InterruptedException {
    return Files.exists(server.data().upgradeFolder())
        ? SourceRepository.Past.find(server).map(SourceRepository.Past::mark).orElse("")
        : program.note(Site.REPLACED, timeout).orElse("");
  }

  private static Optional<String> objection(String mark) {
    return Optional.of(mark).filter(text -> !text.isBlank()).map(Site::replacedBy);
  }

  private String remembered() {
    return Files.isReadable(seen) ? OwnedFiles.readVerbatim(seen) : "";
  }

  private void remember(String mark) {
    try {
      server.files().write(seen, mark);
    } catch (EnvironmentException unwritable) {
      // The next look asks again.
    }
  }

  private boolean isYoungerThan(Duration age) {
    return Instant.ofEpochMilli(seen.toFile().lastModified())
        .isAfter(server.context().time().now().minus(age));
  }
}
