package io.ec2cluster.internal.primary.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.EnvironmentException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What may extend, limit and end a write lease. */
class WriteLeaseTest {
  private static final Duration TEN = Duration.ofNanos(10);

  private final WriteLease lease = new WriteLease();

  @ParameterizedTest
  @ValueSource(longs = {Long.MIN_VALUE + 1, -1, 0, 1, Long.MAX_VALUE - 20})
  void aLeaseThatWasNeverBegunAllowsNothingWhateverTheClockSays(long now) {
    lease.limit(now, TEN);
    lease.extend(now, TEN);

    assertThat(lease.lasts(now)).isFalse();
    assertThat(lease.left(now)).isEmpty();
    assertThat(lease.isShorterThan(TEN, now)).isTrue();
  }

  @Test
  void itIsOverAtTheMomentOfItsEnd() {
    lease.begin(100, TEN);

    assertThat(lease.lasts(109)).isTrue();
    assertThat(lease.left(109)).contains(Duration.ofNanos(1));
    assertThat(lease.lasts(110)).isFalse();
    assertThat(lease.left(110)).isEmpty();
    assertThat(lease.isShorterThan(TEN, 100)).isFalse();
    assertThat(lease.isShorterThan(TEN, 101)).isTrue();
  }

  @Test
  void aRequestThatWasSentInTimeExtendsIt() {
    lease.begin(100, TEN);

    lease.extend(109, TEN);

    assertThat(lease.left(109)).contains(TEN);
  }

  @Test
  void anExpiredLeaseIsNeverExtended() {
    lease.begin(100, TEN);

    lease.extend(110, TEN);

    assertThat(lease.lasts(110)).isFalse();
  }

  @Test
  void aLeaseThatWasEndedIsNotRevivedByALateAnswer() {
    lease.begin(100, TEN);
    lease.end();

    lease.extend(101, TEN);

    assertThat(lease.lasts(101)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(longs = {-100, 100})
  void anEndlessLeaseGetsAnEndOnlyByALimit(long now) {
    lease.makeEndless();
    lease.extend(now, TEN);
    assertThat(lease.lasts(now + 10)).isTrue();
    assertThat(lease.left(now)).isEmpty();
    assertThat(lease.isShorterThan(TEN, now)).isFalse();

    lease.limit(now, TEN);

    assertThat(lease.left(now)).contains(TEN);
  }

  @Test
  void aLimitShortensALeaseAndNeverExtendsIt() {
    lease.begin(100, TEN);

    lease.limit(105, TEN);
    assertThat(lease.left(100)).contains(TEN);

    lease.limit(100, Duration.ofNanos(3));
    assertThat(lease.left(100)).contains(Duration.ofNanos(3));
  }

  @Test
  void anExtensionThatTheWatchdogCannotKnowDoesNotCount() {
    WriteLease enforced =
        new WriteLease(
            110,
            end -> {
              throw new EnvironmentException("cannot write");
            });

    assertThatThrownBy(() -> enforced.extend(105, TEN)).isInstanceOf(EnvironmentException.class);

    assertThat(enforced.lasts(110)).isFalse();
  }
}
