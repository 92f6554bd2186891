package io.ec2cluster.elb.internal.ledger;

import io.ec2cluster.elb.internal.ledger.Entry.State;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Lists who is out of one load balancer and who waits. An immutable value: each change returns the
 * next ledger, which is equal to this one if nothing changes.
 *
 * @param entries one for each instance that is out or waits, sorted by place
 */
public record Ledger(List<Entry> entries) {
  private static final Ledger EMPTY = new Ledger(List.of());

  /** Sorts the entries. Refuses two entries of one instance. */
  public Ledger {
    Set<String> ids = new HashSet<>();
    for (Entry entry : entries) {
      if (!ids.add(entry.id())) {
        throw new IllegalArgumentException("two entries of " + entry.id());
      }
    }
    entries = entries.stream().sorted().toList();
  }

  /** A ledger in which nobody is out and nobody waits. */
  public static Ledger empty() {
    return EMPTY;
  }

  /** The entry of an instance. */
  public Optional<Entry> find(String id) {
    return entries.stream().filter(entry -> entry.id().equals(id)).findFirst();
  }

  /** The entries of instances that are out. */
  public List<Entry> out() {
    return entries.stream().filter(Entry::isOut).toList();
  }

  /** The entries of instances that wait, the first one first. */
  public List<Entry> waiting() {
    return entries.stream().filter(Predicate.not(Entry::isOut)).toList();
  }

  /** The entries that wait before an instance. If it has no entry yet, these are all that wait. */
  public List<Entry> waitingBefore(String id) {
    return find(id)
        .map(own -> waiting().stream().filter(entry -> entry.compareTo(own) < 0).toList())
        .orElseGet(this::waiting);
  }

  /**
   * The place of a new entry: behind all others. It is near the wall clock, so that the place of an
   * instance means the same in several ledgers. It does not depend on the clock.
   */
  public long nextPlace(long now) {
    long last = entries.stream().mapToLong(Entry::place).max().orElse(-1);
    return Math.max(now, last + 1);
  }

  /** Adds an instance that waits, if it has no entry yet. */
  public Ledger queue(String id, long place, long now) {
    return find(id).isPresent() ? this : with(new Entry(id, State.WAITING, place, now));
  }

  /** Marks an instance as out for a restart. If it was waiting, it keeps its place. */
  public Ledger takeTurn(String id, long place, long now) {
    return with(
        find(id)
            .map(entry -> entry.as(State.RESTARTING, now))
            .orElseGet(() -> new Entry(id, State.RESTARTING, place, now)));
  }

  /** Lets an instance that is out for a restart wait again, at its old place. */
  public Ledger withdraw(String id, long now) {
    return find(id)
        .filter(entry -> entry.state() == State.RESTARTING)
        .map(entry -> with(entry.as(State.WAITING, now)))
        .orElse(this);
  }

  /** Marks an instance as out until a user registers it. */
  public Ledger keepOut(String id, long now) {
    Optional<Entry> known = find(id);
    if (known.isPresent() && known.get().state() == State.KEPT_OUT) {
      return this;
    }
    return with(
        find(id)
            .map(entry -> entry.as(State.KEPT_OUT, now))
            .orElseGet(() -> new Entry(id, State.KEPT_OUT, nextPlace(now), now)));
  }

  /** Removes the entry of an instance. */
  public Ledger end(String id) {
    return without(Set.of(id));
  }

  /** Removes the entries of these instances. */
  public Ledger without(Collection<String> ids) {
    return entries.stream().anyMatch(entry -> ids.contains(entry.id()))
        ? new Ledger(entries.stream().filter(entry -> !ids.contains(entry.id())).toList())
        : this;
  }

  /** A copy in which instances that were out in an earlier ledger are out too. */
  public Ledger outInEither(Ledger earlier) {
    Ledger either = this;
    for (Entry entry : earlier.out()) {
      Optional<Entry> known = find(entry.id());
      if (known.isEmpty() || !known.get().isOut()) {
        either = either.with(entry);
      }
    }
    return either;
  }

  private Ledger with(Entry changed) {
    return new Ledger(
        Stream.concat(
                entries.stream().filter(entry -> !entry.id().equals(changed.id())),
                Stream.of(changed))
            .toList());
  }
}
