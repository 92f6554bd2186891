package io.ec2cluster.postgres.internal.backup;

import io.ec2cluster.postgres.internal.server.ArchiveCommands;
import io.ec2cluster.postgres.internal.server.Server;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The note in which a cluster's primary names its timeline. The archive alone does not tell it,
 * because a replica that somebody promotes by hand archives a higher one.
 *
 * @param timeline the primary's
 * @param highest the highest timeline that was archived while the primary went on with its own
 * @param restoreEpoch that of the role record, which each restore raises
 * @param since the lowest timeline from which no restore lies on the way to the primary's
 */
public record TimelineNote(int timeline, int highest, long restoreEpoch, int since) {
  public static final String NAME = "own-timeline";

  /**
   * How long a higher timeline waits for the note. A primary's agent writes it within seconds, so
   * after this time the note is taken to be that of a primary that is gone.
   */
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private static final Pattern FORM =
      Pattern.compile(
          "(?s)([0-9]{1,9})\nhighest ([0-9]{1,9})\nrestore-epoch ([0-9]{1,18})\nsince ([0-9]{1,9})\n.*");

  /**
   * Fetches a file, and passes a history on only if the note or this node's own decision has
   * reached its timeline. A server that aims at the latest timeline turns to any that it finds
   * (source, {@code rescanLatestTimeLine}). Without a note every history is passed on.
   */
  private static final String GATE =
      String.join(
          "; ",
          "get() { FETCH \"$@\"; }",
          "get %f \"%p\" || exit",
          "f=%f",
          "case $f in *.history) ;; *) exit 0;; esac",
          "allows() { test -s \"$1\" && read -r n <\"$1\" && test $((0x${f%%.history})) -le \"$n\"; }",
          "allows DECIDED && exit",
          "get " + Archive.NOTE + NAME + " FETCHED",
          "case $? in 0) allows FETCHED;; " + ArchivedTimelines.MISSING + ") ;; *) exit 1;; esac");

  public static Optional<TimelineNote> parse(String text) {
    Matcher found = FORM.matcher(text);
    return found.matches()
        ? Optional.of(
            new TimelineNote(
                Integer.parseInt(found.group(1)),
                Integer.parseInt(found.group(2)),
                Long.parseLong(found.group(3)),
                Integer.parseInt(found.group(4))))
        : Optional.empty();
  }

  /** The note of a primary. A restore that no earlier note dates counts as just made. */
  public static TimelineNote after(
      Optional<TimelineNote> earlier, int timeline, int highest, long restoreEpoch) {
    int since =
        earlier
            .filter(note -> note.restoreEpoch() == restoreEpoch)
            .map(TimelineNote::since)
            .orElse(restoreEpoch == 0 ? 1 : timeline);
    return new TimelineNote(timeline, highest, restoreEpoch, since);
  }

  /** The first line is what a standby's {@code restore_command} reads. */
  public String text() {
    return "%d\nhighest %d\nrestore-epoch %d\nsince %d\n"
        .formatted(timeline, highest, restoreEpoch, since);
  }

  /** Whether the primary has gone on with its own timeline after this higher one had begun. */
  public boolean rulesOut(int other) {
    return other > timeline && other <= highest;
  }

  /** Whether a restore may lie between a timeline and the primary's. */
  public boolean hasRestoreAfter(int other) {
    return other < since;
  }

  /** Whether a higher timeline has been there for too long without a word from the primary. */
  boolean isOutdated(ArchivedLog log, Instant now) {
    return log.timelines().stream()
        .filter(other -> other > highest)
        .anyMatch(other -> log.historyTime(other).filter(now.minus(PATIENCE)::isBefore).isEmpty());
  }

  /** The {@code restore_command} of a standby cluster. */
  public static String restoreCommand(Server server, String stanza) {
    PgBackRest program = new PgBackRest(server);
    String fetch = program.sourceCommand(stanza).replace(" %f \"%p\"", "");
    return Pattern.compile("FETCHED|FETCH|DECIDED")
        .matcher(GATE)
        .replaceAll(word ->
            Matcher.quoteReplacement(
                switch (word.group()) {
                  case "FETCH" -> fetch;
                  case "FETCHED" -> ArchiveCommands.quoted(program.folder().resolve("source-note"));
                  default -> ArchiveCommands.quoted(decided(server));
                }));
  }

  /** Lets this standby's server turn to the timelines up to this one, whatever the note says. */
  public static void admit(Server server, int timeline) {
    String text = timeline + "\n";
    Path folder = new PgBackRest(server).folder();
    if (!Files.isDirectory(folder)) {
      server.files().createDirectory(folder);
    }
    if (!server.files().holds(decided(server), text)) {
      server.files().write(decided(server), text);
    }
  }

  private static Path decided(Server server) {
    return new PgBackRest(server).folder().resolve("source-timeline");
  }
}
