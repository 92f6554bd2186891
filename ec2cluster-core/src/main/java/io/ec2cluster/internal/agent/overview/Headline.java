package io.ec2cluster.internal.agent.overview;

import io.ec2cluster.internal.agent.monitor.ClusterMonitor;
import io.ec2cluster.internal.health.status.ClusterObservation;
import io.ec2cluster.internal.health.status.StatusSnapshot;
import io.ec2cluster.internal.health.status.StatusVerdict;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.store.record.Handover;
import io.ec2cluster.internal.store.record.RoleChange;
import io.ec2cluster.internal.store.record.RoleRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The state of a cluster in a few words.
 *
 * @param text the words
 * @param detail one or two sentences: who is the primary, and who follows it
 */
record Headline(Severity level, String text, String detail) {
  /** A claim that is older is taken for one that nobody finishes. */
  private static final Duration LONGEST_CLAIM = Duration.ofMinutes(2);

  /** How long the others may take to follow a new primary. */
  private static final Duration SETTLING = Duration.ofSeconds(30);

  /** How long bad news may stand while it is checked again. */
  private static final Duration BAD_NEWS = Duration.ofSeconds(30);

  static Headline of(KnownState known, TimeFormat times) {
    return known
        .status()
        .map(status -> of(status, times))
        .or(() -> lastTrouble(known.view(), times))
        .orElseGet(() -> unknown(known.view()));
  }

  /**
   * Each step of a recovery puts the view in doubt. The headline would alternate between the
   * trouble and "not known", so the trouble stays until the next answer.
   */
  private static Optional<Headline> lastTrouble(ClusterMonitor.View view, TimeFormat times) {
    return view.outdated()
        .map(ClusterObservation::status)
        .filter(
            last -> last.exitCode() != StatusVerdict.HEALTHY && view.age().compareTo(BAD_NEWS) < 0)
        .map(last -> of(last, times))
        .map(last ->
            new Headline(
                last.level,
                last.text,
                "That was found %d s ago. %s"
                    .formatted(view.age().toSeconds(), unknown(view).detail)));
  }

  private static Headline of(StatusSnapshot status, TimeFormat times) {
    Optional<RoleRecord> record = status.record();
    String detail =
        record.map(found -> primary(found, times)).orElse("")
            + (isPublished(record) ? followers(status) : "")
            + status
                .report()
                .lastBackup()
                .map(last -> " The last backup ended " + times.ago(last) + ".")
                .orElse("")
            + status
                .report()
                .lastVerified()
                .map(last -> " A trial restore last worked " + times.ago(last) + ".")
                .orElse("");
    int code = status.exitCode();
    if (code == StatusVerdict.HEALTHY) {
      return status.isPartlyChecked()
          ? new Headline(Severity.UNKNOWN, "Serving, but not all is known", detail)
          : new Headline(Severity.GOOD, "Healthy", detail);
    }
    if (code == StatusVerdict.CONTRADICTION) {
      return new Headline(Severity.BAD, "The nodes or DNS disagree about the primary", detail);
    }
    if (isMoving(status, times.now())) {
      return new Headline(
          Severity.WARNING,
          isPublished(record) ? "The primary is new" : "The primary is changing",
          detail);
    }
    if (code == StatusVerdict.NO_PRIMARY) {
      return new Headline(Severity.BAD, "No primary", detail);
    }
    return status.isOwnerSilent()
        ? new Headline(Severity.BAD, "The primary does not answer", detail)
        : new Headline(Severity.WARNING, "Needs attention", detail);
  }

  private static Headline unknown(ClusterMonitor.View view) {
    return view.last().isEmpty()
        ? new Headline(Severity.UNKNOWN, "Asking the members", "That takes a moment.")
        : new Headline(
            Severity.UNKNOWN,
            "The cluster's state is not known",
            "The members are being asked again, because %s."
                .formatted(view.doubt().orElse("the last attempt has failed")));
  }

  private static boolean isPublished(Optional<RoleRecord> record) {
    return record.isPresent() && RolePhase.isPublished(record.get());
  }

  /**
   * Whether another node is becoming the primary, or just became it, so that the others are about
   * to follow and nobody has to do anything yet.
   */
  static boolean isMoving(StatusSnapshot status, Instant now) {
    if (isPublished(status.record()) && status.isOwnerSilent()) {
      return false;
    }
    Optional<Instant> settled = status.record().map(Headline::settled);
    return settled.isPresent() && now.isBefore(settled.get());
  }

  private static Instant settled(RoleRecord record) {
    return switch (RolePhase.of(record)) {
      case FOUNDING, PROMOTING, RETURNING -> record.claimedAt().plus(LONGEST_CLAIM);
      case OFFERED -> record.handover().map(Handover::deadline).orElse(Instant.EPOCH);
      case SERVING, INVITING ->
          record.lastChange().map(change -> change.at().plus(SETTLING)).orElse(Instant.EPOCH);
      case RELEASED -> Instant.EPOCH;
    };
  }

  private static String primary(RoleRecord record, TimeFormat times) {
    String owner = record.owner().instanceId();
    return switch (RolePhase.of(record)) {
      case SERVING, INVITING -> {
        Instant since =
            record.lastChange().map(RoleChange::at).or(record::publishedAt).orElse(Instant.EPOCH);
        yield "%s has been the primary for %s, since %s."
            .formatted(owner, times.past(since), times.at(since));
      }
      case OFFERED ->
          "%s is handing over to %s."
              .formatted(owner, record.handover().map(Handover::candidate).orElse("another node"));
      case FOUNDING, PROMOTING, RETURNING ->
          owner
              + " is becoming the primary"
              + record
                  .previous()
                  .map(before -> " in place of " + before.owner().instanceId())
                  .orElse("")
              + ".";
      case RELEASED -> "No node is the primary: " + owner + " has resigned.";
    };
  }

  private static String followers(StatusSnapshot status) {
    int count = status.followers().size();
    return count == 0
        ? ""
        : count == 1 ? " One replica follows it." : " " + count + " replicas follow it.";
  }
}
