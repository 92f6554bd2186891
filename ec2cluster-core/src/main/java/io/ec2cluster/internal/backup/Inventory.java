package io.ec2cluster.internal.backup;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Lists;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.spi.Backups.Backup;
import io.ec2cluster.spi.Backups.Catalog;
import io.ec2cluster.spi.Backups.Request;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What a location holds, with what core has noted about it. */
public record Inventory(String location, Catalog catalog, Verification verification) {
  /** The note that names the one cluster which may write here. */
  static final String WRITER = "writer";

  /** The note with the ids of backups that do not expire, one in each line. */
  static final String KEPT = "kept";

  /** The note with the {@link Verification}. */
  static final String VERIFICATION = "verification";

  public List<Backup> backups() {
    return catalog.backups();
  }

  /** The newest backup from which a time, or else the latest state, can be restored. */
  public Optional<Backup> before(Optional<Instant> time) {
    return Lists.reverse(backups()).stream()
        .filter(backup -> time.isEmpty() || !backup.finished().isAfter(time.get()))
        .findFirst();
  }

  public RestorableTimes coverage() {
    return RestorableTimes.of(catalog.spans(), verification::isDamaged);
  }

  /** What a restore may try: a backup that is noted as damaged may lack only some files. */
  public RestorableTimes coverageAtBest() {
    return RestorableTimes.of(catalog.spans(), any -> false);
  }

  public Optional<String> writer() {
    return Optional.ofNullable(catalog.notes().get(WRITER)).map(String::strip);
  }

  public Set<String> kept() {
    return ImmutableSet.copyOf(
        Splitter.on('\n').omitEmptyStrings().split(catalog.notes().getOrDefault(KEPT, "")));
  }

  /**
   * The backup that a restore begins with. Refuses a time that cannot be restored.
   *
   * @param openEnd the end, if it is not that of the last period because more log is on its way
   */
  public Backup require(Optional<Instant> time, Optional<Instant> openEnd) {
    RestorableTimes coverage = coverageAtBest();
    if (backups().isEmpty() || coverage.periods().isEmpty()) {
      throw new RefusedException(
          "there is no backup in %s%s: see the setting backup; nothing overrides this"
              .formatted(location, backups().isEmpty() ? "" : " that has its log"));
    }
    if (time.isEmpty()) {
      return catalog.last().orElseThrow();
    }
    Optional<RestorableTimes.Gap> gap = coverage.gapAt(time.get());
    if (gap.isPresent() && (gap.get().until().isPresent() || openEnd.isEmpty())) {
      throw new RefusedException(
          "%s cannot be restored, because %s. Choose %s or earlier%s; nothing overrides this"
              .formatted(
                  time.get(),
                  gap.get().cause(),
                  gap.get().from(),
                  gap.get().until().map(", or %s or later"::formatted).orElse("")));
    }
    Instant from = coverage.from().orElseThrow();
    Instant until = openEnd.or(coverage::until).orElseThrow();
    if (time.get().isBefore(from) || time.get().isAfter(until)) {
      throw new UsageException(
          "--to: found %s, expected latest, or a time from %s to %s: see 'ec2cluster backup list'"
              .formatted(time.get(), from, until));
    }
    return before(time).orElse(backups().get(0));
  }

  /** What is known to be wrong with a backup. */
  Optional<String> damage(Backup backup) {
    String flaw = catalog.flaws().get(backup.id());
    return flaw == null && verification.isDamaged(backup.id())
        ? Optional.of("a trial restore found damage in it, or in one that shares its files")
        : Optional.ofNullable(flaw);
  }

  /**
   * No backup builds on a damaged one. Until the damage is overcome, the last one that restored and
   * the last one without known damage stay, with their log.
   */
  Request next(boolean full) {
    boolean damaged = catalog.last().flatMap(this::damage).isPresent();
    Optional<Instant> undamaged =
        Lists.reverse(backups()).stream()
            .filter(one -> damage(one).isEmpty())
            .findFirst()
            .map(Backup::started);
    return new Request(
        full || damaged,
        kept(),
        damaged || verification.failure().isPresent()
            ? Stream.concat(verification.sound().stream(), undamaged.stream())
                .min(Comparator.naturalOrder())
            : Optional.empty());
  }
}
