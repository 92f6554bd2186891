package io.ec2cluster.postgres.internal.backup;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.postgres.internal.backup.ScratchServer.Purpose;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Backups.DamageException;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.StepContext;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks backups without restoring them. pgBackRest's {@code verify} reads the whole repository,
 * and ends with 0 whatever it finds.
 */
record ChecksumCheck(Server server, BackupSurvey survey, StepContext step) {
  /** A file, and the error's code if it could not be read (source, {@code verifyProcess}). */
  private static final Pattern COMPLAINT =
      Pattern.compile(
          "(?:invalid (?:checksum|size|result)|file missing) '?([^\\s':]++)(?:: \\[(\\d++)].*+)?");

  /** The codes for a wrong checksum, format or cipher, and for a missing file. */
  private static final Set<String> DAMAGE = Set.of("26", "29", "55", "95");

  private static final Pattern SEGMENT = Pattern.compile("/([0-9A-F]{24})-");

  /** Fails unless all files of one of the routes are whole. */
  void requireOne(List<RestorePath> routes, Purpose purpose) throws InterruptedException {
    String report = verify(purpose);
    List<MatchResult> complaints = COMPLAINT.matcher(report).results().toList();
    for (RestorePath route : routes) {
      if (isWhole(route.set(), report)) {
        requireLog(route, complaints);
        step.note(
            "the files of backup %s and its WAL have the right checksums"
                .formatted(route.set().id()));
        return;
      }
    }
    BackupSet set = routes.get(0).set();
    Optional<MatchResult> first =
        complaints.stream()
            .filter(complaint -> complaint.group(1).startsWith(set.full()))
            .findFirst();
    String message =
        "backup %s has failed its check: %s. Take a new backup, or choose an earlier time"
            .formatted(
                set.id(), first.map(MatchResult::group).orElse("its list of files cannot be read"));
    throw first.filter(ChecksumCheck::isDamage).isPresent()
        ? new DamageException(message, survey.chainOf(set))
        : new EnvironmentException(message);
  }

  private String verify(Purpose purpose) throws InterruptedException {
    Stanza stanza = survey.stanza();
    step.progress("reading the files in " + stanza.location());
    Command verify =
        new PgBackRest(server)
            .command(
                stanza.location(),
                "--stanza=" + stanza.name(),
                "--log-level-console=info",
                "--log-level-stderr=error",
                "--verbose",
                "verify");
    return server
        .programs()
        .require(
            ScratchServer.yielding(server, purpose, verify).withWholeOutput(),
            "checking the backups in " + stanza.location())
        .output();
  }

  /** A backup also needs files of those before it in its chain. */
  private boolean isWhole(BackupSet set, String report) {
    return survey.chainOf(set).stream()
        .filter(id -> id.compareTo(set.id()) <= 0)
        .allMatch(id -> report.contains("backup: " + id + ", status: valid,"));
  }

  private void requireLog(RestorePath route, List<MatchResult> complaints)
      throws InterruptedException {
    for (MatchResult complaint : complaints) {
      Matcher segment = SEGMENT.matcher(complaint.group(1));
      if (segment.find() && needs(route, segment.group(1))) {
        if (isDamage(complaint) && survey.stanza().location().equals(new PgBackRest(server).to())) {
          survey.archive().noteDamage(server, segment.group(1), step);
        }
        throw new EnvironmentException(
            "an archived WAL file has failed its check: %s. 'ec2cluster backup list' shows what can be restored"
                .formatted(complaint.group()));
      }
    }
  }

  private boolean needs(RestorePath route, String segment) {
    ArchivedLog log = survey.log();
    long number = log.number(segment);
    return number >= log.segmentOf(route.set().start())
        && number < route.end()
        && log.name(route.history(), number).equals(segment);
  }

  private static boolean isDamage(MatchResult complaint) {
    return complaint.group(2) == null || DAMAGE.contains(complaint.group(2));
  }
}
