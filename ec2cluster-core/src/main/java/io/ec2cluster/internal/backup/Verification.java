package io.ec2cluster.internal.backup;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableList;
import io.ec2cluster.internal.os.text.Timestamps;
import io.ec2cluster.spi.Backups.Backup;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What trial restores have shown. It is stored as lines of a name and a value; unknown ones are
 * ignored.
 *
 * @param attempted when the last one began or ended
 * @param node the instance that made it
 * @param succeeded when one last worked
 * @param sound when the backup of that one began
 * @param compared when one has since found the checksums right, without restoring anything
 * @param failure why the last one that ended has failed
 * @param damaged groups of backups; those of a group may need the same damaged file
 */
public record Verification(
    Instant attempted,
    String node,
    Optional<Instant> succeeded,
    Optional<Instant> sound,
    Optional<Instant> compared,
    Optional<String> failure,
    List<Set<String>> damaged) {
  /** Begins the failure of a trial that only compared checksums. */
  static final String OF_CHECKSUMS = "comparing the checksums: ";

  static Verification parse(String text) {
    return new Verification(
        time(text, "attempted").orElse(Instant.EPOCH),
        values(text, "node").findFirst().orElse(""),
        time(text, "succeeded"),
        time(text, "sound"),
        time(text, "compared"),
        values(text, "failure").findFirst(),
        values(text, "damaged").map(ids -> Set.copyOf(Splitter.on(' ').splitToList(ids))).toList());
  }

  private static Stream<String> values(String text, String name) {
    return text.lines()
        .filter(line -> line.startsWith(name + "="))
        .map(line -> line.substring(name.length() + 1));
  }

  private static Optional<Instant> time(String text, String name) {
    return values(text, name).findFirst().flatMap(Timestamps::parse);
  }

  String text() {
    List<String> lines = new ArrayList<>(List.of("attempted=" + attempted, "node=" + node));
    succeeded.ifPresent(at -> lines.add("succeeded=" + at));
    sound.ifPresent(at -> lines.add("sound=" + at));
    compared.ifPresent(at -> lines.add("compared=" + at));
    failure.ifPresent(why -> lines.add("failure=" + why));
    damaged.forEach(ids -> lines.add("damaged=" + String.join(" ", new TreeSet<>(ids))));
    return String.join("\n", lines) + "\n";
  }

  boolean isDamaged(String backup) {
    return damaged.stream().anyMatch(ids -> ids.contains(backup));
  }

  Verification begun(Instant now, String by) {
    return new Verification(now, by, succeeded, sound, compared, failure, damaged);
  }

  Verification passed(Instant now, Backup backup) {
    return new Verification(
        now,
        node,
        Optional.of(now),
        Optional.of(backup.started()),
        Optional.empty(),
        Optional.empty(),
        damaged.stream().filter(ids -> !ids.contains(backup.id())).toList());
  }

  /** Right checksums prove no restore, and do not disprove the failure of one. */
  Verification checksumsMatched(Instant now) {
    return new Verification(
        now,
        node,
        succeeded,
        sound,
        Optional.of(now),
        failure.filter(why -> !why.startsWith(OF_CHECKSUMS)),
        damaged);
  }

  /** When a trial of either kind last found nothing wrong. */
  Optional<Instant> lastPassed() {
    return compared.or(() -> succeeded);
  }

  Verification failed(Instant now, String why, Set<String> backups) {
    return new Verification(
        now,
        node,
        succeeded,
        sound,
        compared,
        Optional.of(CharMatcher.whitespace().trimAndCollapseFrom(why, ' ')),
        backups.isEmpty() || damaged.contains(backups)
            ? damaged
            : ImmutableList.<Set<String>>builder().addAll(damaged).add(backups).build());
  }

  /** Forgets the damage of backups that have expired. */
  Verification of(List<Backup> backups) {
    List<String> ids = backups.stream().map(Backup::id).toList();
    return new Verification(
        attempted,
        node,
        succeeded,
        sound,
        compared,
        failure,
        damaged.stream().filter(group -> !Collections.disjoint(group, ids)).toList());
  }
}
