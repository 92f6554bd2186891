package io.ec2cluster.internal.store.lease;

import com.google.common.collect.Comparators;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.dns.ChangeConflictException;
import io.ec2cluster.internal.os.text.Nonces;
import io.ec2cluster.internal.store.lease.LeaseRecord.Write;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * One contender's side of the lease protocol, which {@code Leases} describes. No call pauses; one
 * that throws {@link EnvironmentException} can be repeated. What was seen is remembered across
 * failed requests and grants, and when the record is deleted or set back.
 *
 * <p>One thread at a time makes the changes. Any may ask for the token, the time left and the
 * holder.
 */
public final class LeaseClaim {
  /** A further write follows a deletion, or an earlier heartbeat that arrived unnoticed. */
  private static final int WRITES = 3;

  private final LeaseRecord record;
  private final Time time;
  private final RandomGenerator random;
  private final String holder;
  private final Duration length;
  private final Duration margin;
  private volatile Sighting seen = new Sighting(Optional.empty(), Optional.empty(), 0);

  /** What {@link #readHolder} saw last. A contender that has stopped polling has nothing newer. */
  private volatile Optional<Sighting> asked = Optional.empty();

  /** Marks this contender's claims; present while one may be in the table. */
  private Optional<String> grant = Optional.empty();

  private long highestToken;
  private Optional<Long> token = Optional.empty();
  private long renewed;

  /**
   * A state of the record.
   *
   * @param text its content; the last known one if the record is gone
   * @param since when it was first seen, by the monotonic clock
   */
  private record Sighting(Optional<Write> write, Optional<LeaseText> text, long since) {}

  /**
   * Creates it without asking anything.
   *
   * @param margin how long before the lease runs out this contender stops relying on it
   */
  public LeaseClaim(
      LeaseRecord record,
      Time time,
      RandomGenerator random,
      String holder,
      Duration length,
      Duration margin) {
    this.record = record;
    this.time = time;
    this.random = random;
    this.holder = holder;
    this.length = length;
    this.margin = margin;
  }

  /** The token of this contender's grant, while it lasts. Once empty, no heartbeat revives it. */
  public synchronized Optional<Long> token() {
    return left().isZero() ? Optional.empty() : token;
  }

  /** How long the grant lasts if no further heartbeat succeeds. */
  public synchronized Duration left() {
    Duration left = length.minus(margin).minus(sinceRenewal());
    if (left.compareTo(Duration.ZERO) <= 0) {
      abandon();
    }
    return token.isPresent() ? left : Duration.ZERO;
  }

  /** Counts from just before the last confirmed write was sent. */
  public synchronized Duration sinceRenewal() {
    return Duration.ofNanos(time.nanos() - renewed);
  }

  /** Ends the grant here, and leaves the record as it is. */
  public synchronized void abandon() {
    token = Optional.empty();
  }

  /** Makes later tokens greater than this one. */
  public void exceed(long earlierToken) {
    highestToken = Math.max(highestToken, earlierToken);
  }

  /** Reads the record. */
  public void look() {
    observe(record.read().get());
  }

  /** How long the record as last seen has to stay unchanged before its lease has run out. */
  public Duration untilRunOut() {
    return untilRunOut(seen);
  }

  private Duration untilRunOut(Sighting sighting) {
    return sighting
        .text()
        .map(text -> text.length().minusNanos(time.nanos() - sighting.since()))
        .map(left -> Comparators.max(left, Duration.ZERO))
        .orElse(Duration.ZERO);
  }

  /**
   * Begins a grant if the last {@link #look} has shown that the lease can be had. The work under
   * this contender's last grant must have ended.
   *
   * @param leastToken the token, unless an earlier one was as high
   */
  public void take(long leastToken) {
    if (!isOwn() && !isReleased() && !untilRunOut().isZero()) {
      return;
    }
    grant = grant.or(() -> Optional.of(Nonces.fresh(random)));
    long next = Math.max(highestToken + 1, leastToken);
    long begin = time.nanos();
    if (write(claim(next))) {
      synchronized (this) {
        token = Optional.of(next);
        renewed = begin;
      }
    }
  }

  /** Sends a heartbeat, which also puts a deleted record back. Another's record ends the grant. */
  public void renew() {
    for (int tries = 0; tries < WRITES; tries++) {
      Optional<Long> held = token();
      long begin = time.nanos();
      if (held.isEmpty()) {
        return;
      }
      if (write(claim(held.get()))) {
        synchronized (this) {
          renewed = begin;
        }
        return;
      }
    }
    throw overtaken();
  }

  /** Frees the lease, also from a claim whose answer was lost. */
  public void release() {
    abandon();
    if (grant.isPresent() && !isOwn()) {
      look();
    }
    for (int tries = 0; isOwn(); tries++) {
      if (tries == WRITES) {
        throw overtaken();
      }
      write(seen.text().orElseThrow().givenBack());
    }
  }

  /** Reads who holds the lease. A dead holder counts until this contender has seen it run out. */
  public Optional<LeaseText> readHolder() {
    Optional<Write> found = record.read().get();
    Sighting polled = seen;
    Sighting before =
        asked
            .filter(last -> found.equals(last.write()) && !found.equals(polled.write()))
            .orElse(polled);
    Sighting now = sighting(before, found);
    asked = Optional.of(now);
    return now.text().filter(text -> !text.isFree() && !untilRunOut(now).isZero());
  }

  private EnvironmentException overtaken() {
    return new EnvironmentException(
        "the heartbeats of lease %s overtake each other; expected one writer for a grant"
            .formatted(record.key()));
  }

  private LeaseText claim(long withToken) {
    return new LeaseText(holder, grant.orElseThrow(), withToken, length);
  }

  private boolean isOwn() {
    return seen.write().isPresent() && seen.text().map(LeaseText::grant).equals(grant);
  }

  /** A record that is gone, or comes from a backup, does not show that the last grant has ended. */
  private boolean isReleased() {
    return seen.write().isPresent()
        && seen.text().filter(text -> text.isFree() && text.token() >= highestToken).isPresent();
  }

  /**
   * Returns false if the record was not the one last seen. {@code RecordStore} would take a record
   * that was made anew for an old reading, and go on writing.
   */
  private boolean write(LeaseText text) {
    long version = seen.write().map(Write::version).orElse(0L) + 1;
    Optional<Write> next = Optional.of(new Write(text.text(), version, Nonces.fresh(random)));
    try {
      record.put().accept(seen.write(), next.get());
    } catch (EnvironmentException conflictOrUnknown) {
      look();
      boolean arrived = seen.write().equals(next);
      if (arrived || conflictOrUnknown instanceof ChangeConflictException) {
        return arrived;
      }
      throw conflictOrUnknown;
    }
    observe(next);
    return true;
  }

  private void observe(Optional<Write> found) {
    boolean changed = !found.equals(seen.write());
    seen = sighting(seen, found);
    seen.text().ifPresent(text -> exceed(text.token()));
    if (changed && found.isPresent() && !isOwn()) {
      grant = Optional.empty();
      abandon();
    }
  }

  private Sighting sighting(Sighting before, Optional<Write> found) {
    if (found.equals(before.write())) {
      return before;
    }
    Optional<LeaseText> text = found.map(write -> LeaseText.of(record.key(), write.value()));
    return new Sighting(found, text.or(before::text), time.nanos());
  }
}
