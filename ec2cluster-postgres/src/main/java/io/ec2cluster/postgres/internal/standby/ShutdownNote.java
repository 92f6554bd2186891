package io.ec2cluster.postgres.internal.standby;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.config.ClusterSettings.AcceptedLoss;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.postgres.internal.backup.PgBackRest;
import io.ec2cluster.postgres.internal.backup.PostgresBackups;
import io.ec2cluster.postgres.internal.backup.SourceRepository;
import io.ec2cluster.postgres.internal.format.ControlFile;
import io.ec2cluster.postgres.internal.format.Lsn;
import io.ec2cluster.postgres.internal.replication.UnloggedTables;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The note by which {@code leave --last} proves that a cluster has stopped. Neither silence nor a
 * shutdown checkpoint does, because each handover has those too.
 *
 * <p>A stopping primary archives all but the segment with its last record, the shutdown checkpoint
 * (source, {@code ShutdownXLOG}). The note holds the start of that segment. A standby that replays
 * it has everything, and the old site can follow it without a rewind.
 *
 * <p>The cluster withdraws the note before it looks for a {@link Mark}, and a standby writes its
 * mark before it trusts the note. So at least one of the two sees the other.
 *
 * @param unlogged whether the cluster has rows that are in no WAL, and does not accept their loss
 * @param pages the start of the segment, in Base64
 */
record ShutdownNote(int timeline, Lsn checkpoint, boolean unlogged, String pages) {
  private static final String NAME = SourceRepository.STOPPED;

  /** A checkpoint's record is shorter than this. */
  private static final int RECORD = 512;

  private static final String UNLOGGED = "unlogged tables\n";

  private static final Pattern FORM =
      Pattern.compile(
          "timeline ([0-9]{1,9})\ncheckpoint ([0-9A-F]{1,8}/[0-9A-F]{1,8})\n(%s)?([A-Za-z0-9+/=\n]+)"
              .formatted(UNLOGGED));

  /** The segment that holds a checkpoint is the newest that a stopped server has written. */
  private static final String PAGES =
      "head -c 16384 \"$(\"$0\" . | sed -n 's|^.*REDO WAL file: *|pg_wal/|p')\" | base64";

  private static final String PLACE =
      "base64 -d >\"$0.new\" && truncate -s \"$1\" \"$0.new\" && sync \"$0.new\" && mv \"$0.new\" \"$0\"";

  /** The note of a source, unless its archive shows that it has gone on since. */
  static Optional<ShutdownNote> find(SourceRepository source) throws InterruptedException {
    Matcher found = FORM.matcher(source.note(NAME));
    return Optional.of(found)
        .filter(Matcher::matches)
        .map(any ->
            new ShutdownNote(
                Integer.parseInt(found.group(1)),
                Lsn.parse(found.group(2)),
                found.group(3) != null,
                found.group(4)))
        .filter(note ->
            (note.timeline() == source.highestTimeline()
                    || (note.timeline() == source.history().timeline()
                        && source.hasAbandoned(source.highestTimeline())))
                && source.segmentOf(note.checkpoint()) == source.end());
  }

  /** Whether a standby has more than the note allows, so that the source has run since. */
  boolean isPassedBy(Lsn position) {
    return position.bytesAheadOf(checkpoint) > RECORD;
  }

  /** Lets the standby's server read the last segment. */
  void place(Server server, SourceRepository source) throws InterruptedException {
    String file = "pg_wal/" + source.name(timeline, source.segmentOf(checkpoint));
    server
        .programs()
        .require(
            server
                .programs()
                .as(List.of("/bin/sh", "-c", PLACE, file, Long.toString(source.segmentSize())))
                .in(server.data().path())
                .withInput(pages),
            "writing " + file);
  }

  /** The step of {@code leave --last}. The cluster is shut down even if it fails. */
  static Step writing(Server server) {
    return Step.named("note the shutdown")
        .description(
            "Tell standby clusters through " + new PgBackRest(server).to() + " where the WAL ends")
        .action(step -> {
          try {
            write(server, step);
          } catch (EnvironmentException failed) {
            step.notDone(
                "a standby cluster cannot know that this one has stopped cleanly. If there is one, run 'ec2cluster init' and this again: "
                    + failed.getMessage());
          }
        });
  }

  private static void write(Server server, StepContext step) throws InterruptedException {
    ControlFile control = server.data().control();
    if (!control.cleanlyStopped()) {
      throw new EnvironmentException("the server's state is '" + control.state() + "'");
    }
    PostgresBackups backups = new PostgresBackups(() -> server);
    backups.flush(step);
    // A repository that does not answer must not keep the cluster from starting again.
    var _ = new PgBackRest(server).note(NAME, Duration.ofSeconds(15));
    String pages =
        server
            .programs()
            .require(
                server
                    .programs()
                    .as(
                        List.of(
                            "/bin/sh",
                            "-c",
                            PAGES,
                            server.layout().binDirectory().resolve("pg_controldata").toString()))
                    .withEnvironment(Map.of("LC_ALL", "C"))
                    .in(server.data().path())
                    .withWholeOutput(),
                "reading the last WAL file")
            .output();
    boolean unlogged =
        !server.context().settings().acceptLoss().contains(AcceptedLoss.UNREPLICATED)
            && new UnloggedTables(server).exist();
    server.files().write(written(server), "");
    backups.note(
        NAME,
        "timeline %d\ncheckpoint %s\n%s%s"
            .formatted(control.timeline(), control.checkpoint(), unlogged ? UNLOGGED : "", pages));
  }

  /** The step before this node takes writes again; none unless it has written the note. */
  static List<Step> withdrawing(Server server) {
    return !new PgBackRest(server).isOn() || Files.notExists(written(server))
        ? List.of()
        : List.of(
            Step.named("withdraw the note of the shutdown")
                .description("Tell standby clusters that this one runs again")
                .action(step -> withdraw(server)));
  }

  private static void withdraw(Server server) throws InterruptedException {
    try {
      new PostgresBackups(() -> server).note(NAME, "");
      new MarkWatch(server).requireNone();
    } catch (EnvironmentException failed) {
      throw new EnvironmentException(
          "%s. The repository says that this cluster has stopped, so a standby cluster may replace it. Run this again, or delete %s if there is no such cluster"
              .formatted(failed.getMessage(), written(server)),
          failed);
    }
    OwnedFiles.deleteTree(written(server));
  }

  private static Path written(Server server) {
    return new PgBackRest(server).folder().resolve(NAME);
  }
}
