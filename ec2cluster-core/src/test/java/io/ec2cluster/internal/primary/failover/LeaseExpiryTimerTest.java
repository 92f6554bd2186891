package io.ec2cluster.internal.primary.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How soon a candidate sees a heartbeat, and the end of the lease, and how often it probes. */
class LeaseExpiryTimerTest {
  private static final long MILLI = 1_000_000;
  private static final int BEATS = 100;
  private static final Duration AFTER = Duration.ofSeconds(10);
  private static final long BEAT = Heartbeat.interval(AFTER).toNanos();

  private final LeaseExpiryTimer expiry = new LeaseExpiryTimer();

  @ParameterizedTest
  @ValueSource(longs = {0, 1, 700, 1300, 1999})
  void heartbeatsAndTheirEndAreSeenSoonWithFewReads(long offset) {
    long last = BEATS * BEAT;
    long now = offset * MILLI;
    long late = 0;
    long seen = -1;
    int probes = 0;
    for (; now < last + BEAT; now += expiry.interval(now).toNanos()) {
      long beat = Math.min(now / BEAT, BEATS);
      expiry.onHeartbeat(heartbeat(beat), now);
      probes++;
      if (beat != seen && beat > BEATS / 2) {
        late = Math.max(late, now - beat * BEAT);
      }
      seen = beat;
    }
    assertThat(late).as("nanoseconds until a heartbeat is seen").isBetween(0L, 260 * MILLI);
    assertThat(probes).isLessThan(BEATS * 3 / 2);

    while (!expiry.isOver(heartbeat(BEATS), now)) {
      now += expiry.interval(now).toNanos();
    }
    assertThat(now - last).isBetween(AFTER.toNanos(), AFTER.toNanos() + 260 * MILLI);
  }

  private static Heartbeat heartbeat(long number) {
    return Heartbeat.none().granted("i-1", AFTER, Instant.EPOCH, "beat" + number);
  }
}
