package io.ec2cluster.postgres.internal.data;

import com.google.common.primitives.UnsignedLongs;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.postgres.internal.connection.ReplicationConnection;
import io.ec2cluster.postgres.internal.format.Lsn;
import io.ec2cluster.postgres.internal.format.TimelineHistory;
import io.ec2cluster.postgres.internal.format.TimelineHistory.Stretch;
import io.ec2cluster.postgres.internal.replication.PrimaryConnectRetry;
import io.ec2cluster.postgres.internal.server.DataDirectory;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.PrimaryLocation;
import io.ec2cluster.spi.StepContext;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;

/**
 * Keeps the log of changes that only a former primary has, before its data is rewound: clients were
 * told that these changes are safe.
 */
final class DivergedWalBackup {
  /**
   * A timeline in 8 digits, and the segment's number in two parts (source, {@code XLogFileName}).
   */
  private static final int TIMELINE = 8;

  private static final int SEGMENT_NAME = 24;
  private static final int HEXADECIMAL = 16;
  private static final Pattern COMMITS =
      Pattern.compile("^Transaction/COMMIT\\w*\\s+(\\d+)", Pattern.MULTILINE);

  private final Server server;
  private final PrimaryLocation primary;
  private final LongConsumer commits;

  DivergedWalBackup(Server server, PrimaryLocation primary, LongConsumer commits) {
    this.server = server;
    this.commits = commits;
    this.primary = primary;
  }

  /**
   * Copies the log from where the primary left this node's history.
   *
   * @throws RefusedException if there is no room for the copy; nothing is changed then
   */
  void keep(StepContext step) throws InterruptedException {
    List<Stretch> own = diverged(step);
    if (own.isEmpty()) {
      return;
    }
    Path data = server.data().path();
    Path place = new StagedDataDirectory(server).aside(DataDirectory.LOST, step);
    try {
      List<Path> segments = new ArrayList<>();
      for (Stretch stretch : own) {
        segments.addAll(segments(data.resolve("pg_wal"), stretch.timeline(), stretch.start()));
      }
      requireRoom(segments, data);
      server.files().createDirectory(place);
      for (Path segment : segments) {
        Path copy = place.resolve(segment.getFileName());
        OwnedFiles.copy(segment, copy);
        server.files().give(copy);
      }
    } catch (IOException failure) {
      throw OwnedFiles.failed("copying the WAL of", data, failure);
    }
    for (Stretch stretch : own) {
      step.note(
          "the WAL that never reached the new primary is kept in %s. '%s --path %s --start %s --timeline %d' lists it, and always ends with an error; only its COMMIT lines are lost transactions. Delete the folder when you no longer need it"
              .formatted(
                  place,
                  server.layout().binDirectory().resolve("pg_waldump"),
                  place,
                  stretch.start(),
                  stretch.timeline()));
    }
    if (server.data().preparedRole() == Role.PRIMARY) {
      List<OptionalLong> counts = new ArrayList<>();
      for (Stretch stretch : own) {
        counts.add(count(data.resolve("pg_wal"), stretch));
      }
      if (counts.stream().allMatch(OptionalLong::isPresent)) {
        commits.accept(counts.stream().mapToLong(OptionalLong::orElseThrow).sum());
      }
    }
  }

  /**
   * The number of commits in a stretch; empty if it cannot be determined. pg_waldump takes the end
   * of the log for an error, and prints its statistics before it reports that (source, {@code
   * main}).
   */
  private OptionalLong count(Path log, Stretch stretch) throws InterruptedException {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "--stats=record",
                "--path=" + log,
                "--timeline=" + stretch.timeline(),
                "--start=" + stretch.start()));
    stretch.end().ifPresent(end -> arguments.add("--end=" + end));
    try {
      String table =
          server.programs().run(server.programs().command("pg_waldump", arguments)).output();
      return table.lines().anyMatch(line -> line.startsWith("Total"))
          ? OptionalLong.of(
              COMMITS.matcher(table).results().mapToLong(row -> Long.parseLong(row.group(1))).sum())
          : OptionalLong.empty();
    } catch (EnvironmentException notInstalled) {
      return OptionalLong.empty();
    }
  }

  private List<Stretch> diverged(StepContext step) throws InterruptedException {
    int timeline = server.data().control().knownTimeline();
    TimelineHistory own =
        TimelineHistory.parse(timeline, OwnedFiles.read(server.data().history(timeline)));
    try (ReplicationConnection connection = new PrimaryConnectRetry(server).open(primary, step)) {
      return own.notIn(connection.history(connection.identify().timeline()));
    }
  }

  private static List<Path> segments(Path log, int timeline, Lsn fork) throws IOException {
    List<Path> found = new ArrayList<>();
    String glob = "%08X".formatted(timeline) + "[0-9A-F]*";
    try (DirectoryStream<Path> files = Files.newDirectoryStream(log, glob)) {
      for (Path file : files) {
        if (reaches(file, fork)) {
          found.add(file);
        }
      }
    }
    return found;
  }

  /** Whether a segment ends after a position. */
  private static boolean reaches(Path file, Lsn position) throws IOException {
    String name = file.getFileName().toString();
    if (name.length() != SEGMENT_NAME) {
      return false;
    }
    long size = Files.size(file);
    int half = TIMELINE + TIMELINE;
    long high = Long.parseLong(name.substring(TIMELINE, half), HEXADECIMAL);
    long low = Long.parseLong(name.substring(half), HEXADECIMAL);
    long end = (high << Integer.SIZE) + (low + 1) * size;
    return UnsignedLongs.compare(end, position.position()) > 0;
  }

  private static void requireRoom(List<Path> segments, Path data) throws IOException {
    long needed = 0;
    for (Path segment : segments) {
      needed += Files.size(segment);
    }
    long free = Files.getFileStore(data.resolveSibling("")).getUsableSpace();
    if (needed > free) {
      throw new RefusedException(
          "there is no room to keep the changes that only this node has: beside %s are %d bytes free, expected %d. Make room, or give them up with 'ec2cluster rejoin --reclone --discard'"
              .formatted(data, free, needed));
    }
  }
}
