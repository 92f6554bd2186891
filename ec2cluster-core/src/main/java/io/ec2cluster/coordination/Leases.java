package io.ec2cluster.coordination;

import com.google.common.collect.Comparators;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.internal.os.threads.Backoff;
import io.ec2cluster.internal.store.lease.LeaseClaim;
import io.ec2cluster.internal.store.lease.LeaseRecord;
import io.ec2cluster.internal.store.lease.LeaseRecord.Write;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Grants leases: exclusive rights that last for a limited time and are extended by heartbeats. If a
 * holder dies without releasing its lease, another node can take it once it has expired.
 *
 * <p>Clocks of different nodes are never compared. A holder counts from just before it wrote its
 * last heartbeat. A waiting node counts from when it first saw that heartbeat, which is later, and
 * takes over once its own monotonic clock shows that the record has not changed for a full lease
 * period. So a holder knows that its lease has expired before another node can get it, whatever the
 * wall clocks say. However, a holder that is paused (by a debugger or hibernation) between {@link
 * Lease#isHeld} and its next act can still act afterwards. Anything that must never happen twice
 * must therefore be conditional on {@link Lease#token}, which grows with each grant.
 *
 * <p>The scheme is that of DynamoDB's lock clients, with an integer token instead of a random one.
 * Thread-safe.
 */
public final class Leases {
  /** The longest pause between two reads of a lease that another node holds. */
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(5);

  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final Duration SHORTEST = Duration.ofSeconds(1);

  /** Few, because a table has already repeated a request until its own deadline. */
  private static final int ATTEMPTS = 4;

  private static final Duration SETTLE_TIME = Duration.ofSeconds(30);

  private final RecordTable table;
  private final Time time;
  private final RandomGenerator random;

  Leases(RecordTable table, Time time, RandomGenerator random) {
    this.table = table;
    this.time = time;
    this.random = random;
  }

  /**
   * Waits for a lease and takes it.
   *
   * @param key the lease's record, which is created on first use and never deleted
   * @param holder the new holder, for people, such as an instance id; printable and without spaces
   * @param length how long the lease lasts after a heartbeat; at least a second, and longer than a
   *     heartbeat may be delayed
   * @param timeout how long to wait; if it is less than {@code length}, the lease of a dead holder
   *     cannot expire in time
   * @return empty if another node held the lease all the time
   * @throws EnvironmentException if the record cannot be read or written; if it was written after
   *     all, the lease expires by itself
   */
  public Optional<Lease> acquire(RecordKey key, String holder, Duration length, Duration timeout)
      throws InterruptedException {
    return acquire(key, holder, length, timeout, LONGEST_PAUSE);
  }

  /** The same for whoever has to see a release sooner: with the longest pause between two reads. */
  public Optional<Lease> acquire(
      RecordKey key, String holder, Duration length, Duration timeout, Duration longestPause)
      throws InterruptedException {
    if (length.compareTo(SHORTEST) < 0) {
      throw new IllegalArgumentException("a lease of " + length + ": expected a second or more");
    }
    LeaseClaim claim = new LeaseClaim(record(key), time, random, holder, length, Duration.ZERO);
    long begin = time.nanos();
    for (int attempt = 1; ; attempt++) {
      claim.look();
      settle(() -> claim.take(1));
      Optional<Long> token = claim.token();
      if (token.isPresent()) {
        return Optional.of(new Lease(this, time, claim, key, token.get(), length));
      }
      Duration left = timeout.minusNanos(time.nanos() - begin);
      if (left.isNegative() || left.isZero()) {
        return Optional.empty();
      }
      Duration pause = jittered(Backoff.delay(FIRST_PAUSE, longestPause, attempt));
      Duration runOut = claim.untilRunOut();
      time.sleep(Comparators.min(pause, runOut.isZero() ? left : Comparators.min(left, runOut)));
    }
  }

  /** Repeats a change while its outcome is unknown. */
  void settle(Runnable change) throws InterruptedException {
    Backoff backoff = Backoff.betweenRequests(time, random, SETTLE_TIME);
    for (int attempt = 1; ; attempt++) {
      try {
        change.run();
        return;
      } catch (EnvironmentException unknown) {
        if (attempt == ATTEMPTS || !backoff.pause()) {
          throw unknown;
        }
      }
    }
  }

  private Duration jittered(Duration pause) {
    return pause.dividedBy(2).plusNanos(random.nextLong(pause.toNanos()));
  }

  private LeaseRecord record(RecordKey key) {
    Function<Write, StoredRecord> stored =
        write -> new StoredRecord(key, write.value(), write.version(), write.nonce());
    return new LeaseRecord(
        key.text(),
        () -> table.read(key).map(now -> new Write(now.value(), now.version(), now.nonce())),
        (seen, next) -> table.put(seen.map(stored), stored.apply(next)));
  }
}
