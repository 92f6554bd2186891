package io.ec2cluster.etcd.internal.records;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.dns.RecordSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What {@code status} reports about the records.
 *
 * @param name the name below which they are
 * @param state their state
 * @param sets the records that are there and should be
 * @param findings the problems, as text
 */
public record RecordsReport(String name, State state, List<String> sets, List<String> findings) {
  /** Copies the lists. */
  public RecordsReport {
    sets = List.copyOf(sets);
    findings = List.copyOf(findings);
  }

  /** The state of the records. */
  public enum State {
    CURRENT,
    /** Some are missing, or are left over. */
    STALE,
    /** They belong to somebody else. */
    FOREIGN,
    /** The zone did not answer, or no quorum confirms what they should be. */
    UNKNOWN
  }

  /**
   * Compares the records in a zone with those that a cluster should have. Writes nothing.
   *
   * @param published the cluster; empty if no quorum confirms it
   */
  public static RecordsReport of(
      RecordNames names, RecordsOwner owner, RecordsZone zone, Optional<Published> published) {
    String name = names.top().text();
    if (published.isEmpty()) {
      return new RecordsReport(name, State.UNKNOWN, List.of(), List.of());
    }
    try {
      List<RecordSet> listed = zone.get().list(names.top());
      return of(name, ZoneDiff.of(names, owner, published.get(), listed, ""), listed);
    } catch (EnvironmentException | UsageException unread) {
      return new RecordsReport(
          name,
          State.UNKNOWN,
          List.of(),
          List.of("the records cannot be read: " + unread.getMessage()));
    }
  }

  private static RecordsReport of(String name, ZoneDiff review, List<RecordSet> listed) {
    List<String> findings = new ArrayList<>();
    State state = State.CURRENT;
    if (review.verdict() instanceof ZoneDiff.Action.Refused refused) {
      state = State.FOREIGN;
      findings.add(
          "the records below %s are not this cluster's: %s".formatted(name, refused.why()));
    } else if (!(review.verdict() instanceof ZoneDiff.Action.UpToDate)) {
      state = State.STALE;
      review.stale().forEach(set -> findings.add("stale record: " + set));
      review.missing().forEach(set -> findings.add("missing record: " + set));
      if (findings.isEmpty()) {
        findings.add("the records below %s are not marked as this cluster's yet".formatted(name));
      }
    }
    return new RecordsReport(
        name,
        state,
        listed.stream()
            .filter(set -> !review.stale().contains(set))
            .map(RecordSet::toString)
            .toList(),
        findings);
  }
}
