package io.ec2cluster.internal.store;

import com.google.common.collect.ImmutableSet;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.dns.RecordType;
import io.ec2cluster.internal.cloud.dns.ZoneContents;
import io.ec2cluster.spi.ClusterAddress;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The part of the item that stands in for the zone. Immutable.
 *
 * @param move the id of the move that brought the records here
 * @param revision grows with each change of the record sets
 * @param pools the replica names; more than one only after the setting was changed
 * @param sets role record, primary name and pool; while moving, the role record alone
 * @param forwardsTo the cluster whose names the mirror shows in place of primary name and pool
 */
record StoredNames(
    Form form,
    String move,
    long revision,
    Set<DnsName> pools,
    List<RecordSet> sets,
    Copy copy,
    Optional<ClusterAddress> forwardsTo) {
  /**
   * Only an active item may be changed. In the other forms the zone's TXT record says who decides.
   */
  enum Form {
    MOVING,
    ACTIVE,
    LEAVING
  }

  /**
   * How far the mirror is known to be.
   *
   * @param primarySince since when the zone has the present primary name; empty if it does not yet
   * @param problem why a copy has failed
   */
  record Copy(
      long revision,
      Optional<Instant> primarySince,
      Optional<Instant> behindSince,
      Optional<String> problem) {}

  StoredNames {
    pools = ImmutableSet.copyOf(pools);
    sets = sets.stream().sorted(ZoneContents.ZONE_ORDER).toList();
    if (sets.stream().filter(set -> set.type() == RecordType.TXT).count() != 1) {
      throw new IllegalArgumentException("expected exactly one role record");
    }
  }

  static StoredNames moving(String move, RecordSet record, Set<DnsName> pools) {
    return new StoredNames(
        Form.MOVING,
        move,
        0,
        pools,
        List.of(record),
        new Copy(0, Optional.of(Instant.EPOCH), Optional.empty(), Optional.empty()),
        Optional.empty());
  }

  /** The first revision, with the primary name and the pool that the zone had after the commit. */
  StoredNames activated(List<RecordSet> pointers, Instant now) {
    return new StoredNames(
        Form.ACTIVE,
        move,
        1,
        pools,
        Stream.concat(Stream.of(record()), pointers.stream()).toList(),
        new Copy(0, copy.primarySince(), Optional.of(now), Optional.empty()),
        forwardsTo);
  }

  StoredNames leaving() {
    return new StoredNames(Form.LEAVING, move, revision, pools, sets, copy, forwardsTo);
  }

  /** The next revision. */
  StoredNames revised(List<RecordSet> next, Instant now) {
    Stream<DnsName> used =
        next.stream().filter(set -> set.weighted().isPresent()).map(RecordSet::name);
    return new StoredNames(
        form,
        move,
        revision + 1,
        Stream.concat(pools.stream(), used).collect(ImmutableSet.toImmutableSet()),
        next,
        new Copy(
            copy.revision(),
            primaryOf(next).equals(primary()) ? copy.primarySince() : Optional.empty(),
            Optional.of(copy.behindSince().orElse(now)),
            copy.problem()),
        forwardsTo);
  }

  /** The next revision, in which the primary name leads elsewhere. */
  StoredNames forwarding(Optional<ClusterAddress> other, Instant now) {
    Copy behind =
        new Copy(
            copy.revision(),
            Optional.empty(),
            Optional.of(copy.behindSince().orElse(now)),
            copy.problem());
    return new StoredNames(form, move, revision + 1, pools, sets, behind, other);
  }

  /** The same names, in a revision after this one and after {@code other}. */
  StoredNames revisedAfter(long other, Instant now) {
    return new StoredNames(form, move, Math.max(revision, other), pools, sets, copy, forwardsTo)
        .revised(sets, now);
  }

  /** Notes that the zone shows this or an earlier revision. */
  StoredNames copied(StoredNames shown, Instant now) {
    if (shown.revision < copy.revision()) {
      return this;
    }
    boolean current = shown.revision == revision;
    return with(
        new Copy(
            shown.revision,
            current ? Optional.of(copy.primarySince().orElse(now)) : copy.primarySince(),
            current ? Optional.empty() : copy.behindSince(),
            Optional.empty()));
  }

  /**
   * Notes that a copy has failed. Keeps the first reason, so that a long outage costs one write.
   */
  StoredNames notCopied(String problem, Instant now) {
    return with(
        new Copy(
            copy.revision(),
            copy.primarySince(),
            Optional.of(copy.behindSince().orElse(now)),
            Optional.of(copy.problem().orElse(problem))));
  }

  private StoredNames with(Copy next) {
    return new StoredNames(form, move, revision, pools, sets, next, forwardsTo);
  }

  boolean isActive() {
    return form == Form.ACTIVE;
  }

  /** Whether a move is unfinished, or the mirror is behind. */
  boolean needsWork() {
    return !isActive() || copy.behindSince().isPresent();
  }

  boolean isSameStep(StoredNames other) {
    return form == other.form && move.equals(other.move);
  }

  RecordSet record() {
    return sets.stream().filter(set -> set.type() == RecordType.TXT).findFirst().orElseThrow();
  }

  /** The primary name and the pool. */
  List<RecordSet> pointers() {
    return sets.stream().filter(set -> set.type() != RecordType.TXT).toList();
  }

  List<RecordSet> primary() {
    return primaryOf(sets);
  }

  private static List<RecordSet> primaryOf(List<RecordSet> all) {
    return all.stream()
        .filter(set -> set.type() != RecordType.TXT && set.weighted().isEmpty())
        .toList();
  }
}
