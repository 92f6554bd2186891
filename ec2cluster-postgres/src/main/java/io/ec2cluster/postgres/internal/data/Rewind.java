package io.ec2cluster.postgres.internal.data;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.postgres.internal.format.ControlFile;
import io.ec2cluster.postgres.internal.format.ErrorText;
import io.ec2cluster.postgres.internal.server.DataDirectory;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.PrimaryLocation;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Rewinds data with pg_rewind to the point where it left the primary's history. A dry run finds
 * obstacles first. Then the data is renamed, changed beside its place, marked as a standby's and
 * renamed back. A killed run therefore leaves nothing that a server would start on, and the next
 * run continues. pg_rewind writes the control file last, so it can be repeated as long as the log
 * that it reads is there.
 */
public final class Rewind {
  private static final String NOTHING_TO_DO = "no rewind required";

  /** libpq's words for it (source, fe-connect.c, fe-secure.c and fe-secure-openssl.c). */
  private static final Pattern LOST_CONNECTION =
      Pattern.compile("connect|could not (receive|send) data|SSL (SYSCALL )?error");

  private static final Pattern BACKUP_START =
      Pattern.compile("START WAL LOCATION: \\S+ \\(file ([0-9A-F]{24})\\)");

  private final Server server;
  private final PgRewind program;
  private final RewindSource source;
  private final DivergedWalBackup lost;
  private final Path data;
  private final Path place;

  /**
   * Marks the rewind as complete until the data is back in its place. The file is beside the data.
   * Inside the data, a former primary would keep it until its next rewind, and pg_rewind and
   * pg_basebackup would copy it to other nodes whose work is not complete.
   */
  private final Path complete;

  /** Names the instance whose pages an unfinished rewind has begun to copy. */
  private final Path begunWith;

  private final String primary;
  private Predicate<String> archived = any -> false;

  /**
   * Creates it.
   *
   * @param lostCommits receives how many commits the rewind removes, if that is found out
   */
  public Rewind(Server server, PrimaryLocation primary, LongConsumer lostCommits) {
    this.server = server;
    this.program = new PgRewind(server, primary);
    this.source = new RewindSource(server, primary);
    this.lost = new DivergedWalBackup(server, primary, lostCommits);
    this.data = server.data().path();
    this.place = DataDirectory.rewinding(data);
    this.complete = data.resolveSibling(data.getFileName() + ".ec2cluster-rewound");
    this.begunWith = data.resolveSibling(data.getFileName() + ".ec2cluster-source");
    this.primary = primary.instanceId();
  }

  /** Says for a segment's name whether the data will find the log from there on in an archive. */
  public Rewind withArchive(Predicate<String> leadsOn) {
    archived = leadsOn;
    return this;
  }

  /** Whether an earlier run was interrupted. */
  public boolean isBegun() {
    return server.data().isRewinding();
  }

  /**
   * Rewinds the data.
   *
   * @param divergence why the data has to be rewound, asked again after a crash recovery
   * @return why it is not possible; empty if the data can follow the primary now
   */
  public Optional<String> run(Interruptible<Optional<String>> divergence, StepContext step)
      throws InterruptedException {
    program.awaitEarlierRuns(place, step);
    if (!isBegun()) {
      Optional<String> obstacle = prepare(divergence, step);
      if (obstacle.isPresent()) {
        return obstacle;
      }
      if (divergence.get().isEmpty()) {
        step.note(
            "after its crash recovery " + data + " ends before the primary's timeline begins");
        return Optional.empty();
      }
      new StagedDataDirectory(server).requireNoMountPoint();
      lost.keep(step);
      begin();
    }
    return change(step);
  }

  /** Looks for obstacles before the data is moved. A crashed primary is recovered first. */
  private Optional<String> prepare(Interruptible<Optional<String>> divergence, StepContext step)
      throws InterruptedException {
    ControlFile control = server.data().control();
    Optional<String> obstacle = program.whyUnavailable().or(() -> withoutHints(control));
    if (obstacle.isPresent()) {
      return obstacle;
    }
    if (!control.stoppedInOrder()) {
      if (server.data().preparedRole() == Role.REPLICA) {
        return Optional.of(
            "it is a standby that did not stop in order ('" + control.state() + "')");
      }
      Optional<String> damage = CrashRecovery.run(server, step);
      if (damage.isPresent() || divergence.get().isEmpty()) {
        return damage;
      }
    }
    Optional<String> refusal = source.awaitReady(step);
    program.nameArchive();
    return refusal.isPresent() ? refusal : obstacle(program.run(data, true));
  }

  private static Optional<String> withoutHints(ControlFile control) {
    return control.logsHints()
        ? Optional.empty()
        : Optional.of(
            "neither data check sums nor wal_log_hints were on when its server ran, so that changed"
                + " pages cannot be determined from the WAL (ec2cluster sets wal_log_hints where"
                + " postgres.manage is true)");
  }

  private void begin() {
    OwnedFiles.deleteTree(complete);
    server.files().write(begunWith, primary);
    OwnedFiles.rename(data, place);
    server.files().createDirectory(data);
  }

  private Optional<String> change(StepContext step) throws InterruptedException {
    if (!Files.exists(complete)) {
      Optional<String> obstacle = isRewound() ? Optional.empty() : rewind(step);
      if (obstacle.isPresent()) {
        return obstacle.map(why -> why + "; what is left of the data is in " + place);
      }
      source.extendLog(step);
      program.sync(place);
      new RecoveryFiles(server).markStandby(place);
      server.files().write(complete, "");
    }
    Optional<String> gone = missingLog();
    if (gone.isEmpty()) {
      OwnedFiles.rename(place, data);
      OwnedFiles.deleteTree(complete);
      OwnedFiles.deleteTree(begunWith);
      step.note(
          "rewound "
              + data
              + "; configuration files in that folder are now copies of the primary's");
    }
    return gone;
  }

  private Optional<String> rewind(StepContext step) throws InterruptedException {
    String earlier = OwnedFiles.read(begunWith).strip();
    if (!earlier.isEmpty() && !earlier.equals(primary)) {
      // pg_rewind copies only the pages that this data's own log names, and what files have grown
      // by.
      return Optional.of("it was begun with " + earlier + ", whose last changes may be in it now");
    }
    Optional<String> refusal = source.awaitReady(step);
    step.progress("rewinding " + place);
    return refusal.isPresent() ? refusal : obstacle(program.run(place, false));
  }

  /**
   * pg_rewind writes the control file last. No other data here has a backup label and still needs
   * recovery.
   */
  private boolean isRewound() throws InterruptedException {
    return Files.exists(place.resolve("backup_label"))
        && !server.data().control(place).stoppedInOrder();
  }

  private static Optional<String> obstacle(CommandResult result) {
    if (result.errors().contains(NOTHING_TO_DO) || result.output().contains(NOTHING_TO_DO)) {
      return Optional.of("it finds both on the same timeline, so that it cannot distinguish them");
    }
    if (result.succeeded()) {
      return Optional.empty();
    }
    String message = result.lastWords(4).strip();
    if (result.timedOut() || LOST_CONNECTION.matcher(message).find()) {
      throw new EnvironmentException(
          "pg_rewind lost its primary, or was not done in time (postgres.clone-timeout): "
              + message
              + ". Run this again");
    }
    return Optional.of(ErrorText.inOneLine(message));
  }

  /**
   * The server will replay from the last checkpoint before the fork. pg_rewind has copied the log
   * that the primary still has; only an archive can supply what is missing now.
   */
  private Optional<String> missingLog() throws InterruptedException {
    Matcher start = BACKUP_START.matcher(OwnedFiles.read(place.resolve("backup_label")));
    if (!start.find() || server.settings().restoreCommand().isPresent()) {
      return Optional.empty();
    }
    return WalGap.find(
            place.resolve("pg_wal"), start.group(1), server.data().control(place).minimumRecovery())
        .filter(archived.negate())
        .map(name ->
            "the primary does not have the WAL file %s any more, from which this node would have to replay; what is left of the data is in %s"
                .formatted(name, place));
  }
}
