package io.ec2cluster.internal.store;

import io.ec2cluster.Time;
import io.ec2cluster.internal.os.threads.Backoff;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * When an agent copies the item to the zone. It goes by what heartbeats and readings of the role
 * have shown, and makes no request while nothing is due. For use by one thread.
 */
public final class DnsMirrorSchedule {
  /** How long other nodes leave the work to the owner's agent. */
  static final Duration STEP_IN = Duration.ofSeconds(5);

  /** How long an offer or a claim waits for its publication, which its copy would only delay. */
  static final Duration PROMOTION = Duration.ofSeconds(1);

  private static final Duration COMPARISON = Duration.ofHours(1);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration FIRST_RETRY = Duration.ofSeconds(1);
  private static final Duration LONGEST_RETRY = Duration.ofSeconds(20);

  private final StorageCache cache;
  private final DnsMirror mirror;
  private final Time time;
  private final String self;
  private final AtomicBoolean ownChange = new AtomicBoolean();
  private OptionalLong noticed = OptionalLong.empty();
  private long nextComparison;
  private long notBefore;
  private int failures;

  DnsMirrorSchedule(ZoneAndTable stores, String self) {
    this.cache = stores.cache();
    this.mirror = new DnsMirror(stores.within(CALL_TIMEOUT));
    this.time = stores.time();
    this.self = self;
    this.nextComparison = time.nanos();
    this.notBefore = time.nanos();
  }

  /** This agent has changed the item, and so copies it itself. Any thread may call this. */
  void written() {
    ownChange.set(true);
  }

  /** How long nothing is due, unless the item changes. */
  public Duration idleFor() {
    Optional<StoredNames> names = cache.names();
    long now = time.nanos();
    boolean owner =
        names.isPresent() && new RecordFields(names.get().record()).owner().equals(self);
    long left;
    if (names.isPresent() && names.get().needsWork()) {
      noticed = OptionalLong.of(noticed.orElse(now));
      Duration wait =
          (owner && names.get().isActive()) || ownChange.get() ? ownWait(names.get()) : STEP_IN;
      left = noticed.getAsLong() + wait.toNanos() - now;
    } else {
      noticed = OptionalLong.empty();
      left = owner ? nextComparison - now : COMPARISON.toNanos();
    }
    return Duration.ofNanos(Math.max(0, Math.max(left, notBefore - now)));
  }

  private static Duration ownWait(StoredNames names) {
    RecordFields record = new RecordFields(names.record());
    return record.isOffer() || record.isClaim() ? PROMOTION : Duration.ZERO;
  }

  /** Whether the item was last seen with an unfinished move, or ahead of the zone. */
  public boolean isBehind() {
    return cache.names().map(StoredNames::needsWork).orElse(false);
  }

  /** Does what is due. A failure is thrown, and the next attempt comes later each time. */
  public void runDue() {
    if (!idleFor().isZero()) {
      return;
    }
    ownChange.set(false);
    try {
      if (isBehind()) {
        mirror.catchUp();
      } else {
        mirror.compare();
      }
      failures = 0;
      nextComparison = time.nanos() + COMPARISON.toNanos();
    } catch (RuntimeException failed) {
      failures++;
      notBefore = time.nanos() + Backoff.delay(FIRST_RETRY, LONGEST_RETRY, failures).toNanos();
      throw failed;
    }
  }
}
