package io.ec2cluster.postgres.internal.backup;

import io.ec2cluster.postgres.internal.format.Lsn;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** What a server has logged during a recovery (source, xlogrecovery.c and xlogreader.c). */
record RecoveryLog(String text) {
  /** pgBackRest's errors for a wrong checksum, format or cipher, a missing or a double file. */
  static final Pattern DAMAGE =
      Pattern.compile("ERROR: \\[0(?:26|29|45|55|95)]|\\[(?:Format|Checksum|Crypto)Error]");

  private static final String POSITION = "([0-9A-F]+/[0-9A-F]+)";
  private static final Pattern LAST_RECORD = Pattern.compile("redo done at " + POSITION);
  private static final Pattern NOT_FETCHED =
      Pattern.compile("could not restore file \"([0-9A-F]{24})\"");

  /** The server takes a record that it cannot read for the end of the log, and only logs that. */
  private static final Pattern UNREADABLE =
      Pattern.compile(
          "LOG: +(?:incorrect|invalid|unexpected|record |there is no contrecord|contrecord is|out-of-sequence).*?(?:segment ([0-9A-F]{24})| at "
              + POSITION
              + ")");

  private static final Pattern LINK_REFUSED =
      Pattern.compile("FATAL: ++could not (?:create|remove) symbolic link \"pg_tblspc/");

  private static final int LINES_SHOWN = 5;

  boolean reachedTarget() {
    return text.contains("recovery stopping");
  }

  boolean endedBeforeTarget() {
    return text.contains("recovery ended before configured recovery target");
  }

  /** Whether {@link ScratchTablespaces} has ended the recovery. */
  boolean metNewTablespace() {
    return LINK_REFUSED.matcher(text).find();
  }

  boolean lackedPreparedTransactions() {
    return text.contains("maximum number of prepared transactions");
  }

  /** Where the last record begins that was replayed. */
  Optional<Lsn> lastRecord() {
    return last(LAST_RECORD).map(found -> Lsn.parse(found.group(1)));
  }

  /**
   * The segment whose damage has ended the recovery.
   *
   * @param end the first segment that need not be readable
   */
  Optional<Long> damagedSegment(ArchivedLog log, long end) {
    if (reachedTarget()) {
      return Optional.empty();
    }
    if (DAMAGE.matcher(text).find()) {
      return last(NOT_FETCHED).map(found -> log.number(found.group(1)));
    }
    Lsn replayed = lastRecord().orElse(new Lsn(0));
    // After a crash or a change of timeline, the server may complain and then go on.
    return last(UNREADABLE)
        .filter(found -> found.group(2) == null || Lsn.parse(found.group(2)).isAfter(replayed))
        .map(found ->
            found.group(2) == null
                ? log.number(found.group(1))
                : log.segmentOf(Lsn.parse(found.group(2))))
        .filter(segment -> segment >= log.segmentOf(replayed) && segment < end);
  }

  private Optional<MatchResult> last(Pattern pattern) {
    return pattern.matcher(text).results().reduce((earlier, later) -> later);
  }

  /** The last lines that may explain a failure. Those of pgBackRest go on with an indent. */
  String lastWords() {
    List<String> lines =
        text.lines()
            .filter(line -> line.matches(" +\\S.*|.*(FATAL|PANIC|ERROR|last completed).*"))
            .toList();
    return String.join("\n", lines.subList(Math.max(0, lines.size() - LINES_SHOWN), lines.size()));
  }
}
