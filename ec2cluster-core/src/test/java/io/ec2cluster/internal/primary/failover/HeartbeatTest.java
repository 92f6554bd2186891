package io.ec2cluster.internal.primary.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.coordination.StoredRecord;
import io.ec2cluster.spi.Position;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeartbeatTest {
  private static final RecordKey KEY = RecordKey.of("failover", "maindb");
  private static final Heartbeat GRANTED =
      Heartbeat.none()
          .granted("i-1", Duration.ofSeconds(10), Instant.parse("2026-01-01T00:00:00Z"), "a1")
          .renewed(Set.of("i-3", "i-2"), "a2");

  @Test
  void isStoredAsPeopleCanReadIt() {
    assertThat(GRANTED.stored(KEY))
        .isEqualTo(
            new StoredRecord(
                KEY,
                "failover holder=i-1 token=1 after=PT10S since=2026-01-01T00:00:00Z candidate=i-2 candidate=i-3",
                2,
                "a2"));
  }

  @Test
  void isReadAsItWasWritten() {
    assertThat(Heartbeat.of(GRANTED.stored(KEY))).isEqualTo(GRANTED);
    assertThat(Heartbeat.of(GRANTED.givenBack(TakeoverCause.HUNG, "a3").stored(KEY)))
        .isEqualTo(GRANTED.givenBack(TakeoverCause.HUNG, "a3"));
  }

  @Test
  void reportsWhoHasToAnswerAndWhere() {
    Heartbeat named =
        GRANTED.renewed(
            Set.of("i-2", "i-3"), 2, Map.of("i-2", "10.0.0.2:5432", "i-3", "[fd00::3]:5432"), "a3");

    assertThat(named.stored(KEY).value())
        .endsWith(" candidate=i-3 place=i-2/10.0.0.2:5432 place=i-3/[fd00::3]:5432 answers=2");
    assertThat(Heartbeat.of(named.stored(KEY))).isEqualTo(named);
  }

  @Test
  void aCandidateMustReachTheFloorAlsoAfterItsRivalHasTakenTheLease() {
    Heartbeat stored =
        Heartbeat.of(GRANTED.withMinimumPosition(new Position(2, 500, "")).stored(KEY));

    assertThat(stored.stored(KEY).value()).endsWith(" floor=2:500");
    for (Heartbeat heartbeat : List.of(stored, stored.takenOver("i-2", Instant.EPOCH, "a3"))) {
      assertThat(heartbeat.minimumPosition()).isEqualTo(Position.parse("2:500"));
    }
    assertThat(GRANTED.minimumPosition()).isEmpty();
  }

  @Test
  void keysOfLaterVersionsAreLeftAlone() {
    StoredRecord stored = GRANTED.stored(KEY);
    StoredRecord later = new StoredRecord(KEY, stored.value() + " proof=x=y", 2, "a2");

    assertThat(Heartbeat.of(later)).isEqualTo(GRANTED);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "lease holder=i-1 grant=0123456789abcdef token=1 length=PT10S",
        "lease holder=i-1 token=1 after=PT10S since=2026-01-01T00:00:00Z",
        "failover holder=i-1 after=PT10S since=2026-01-01T00:00:00Z",
        "failover holder=i-1 token=x after=PT10S since=2026-01-01T00:00:00Z",
        "failover holder=i-1 token=1 after=10 since=2026-01-01T00:00:00Z",
        "failover holder token=1 after=PT10S since=2026-01-01T00:00:00Z",
      })
  void damageIsNeverGuessedAt(String text) {
    assertThatThrownBy(() -> Heartbeat.of(new StoredRecord(KEY, text, 1, "a")))
        .isInstanceOf(EnvironmentException.class)
        .hasMessageContaining("failover/maindb")
        .hasMessageContaining("'" + text + "'");
  }

  @Test
  void writesEndBeforeAnybodyMayTakeOver() {
    assertThat(GRANTED.writeLease()).isEqualTo(Duration.ofSeconds(9));
    assertThat(GRANTED.granted("i-1", Duration.ofMinutes(1), Instant.EPOCH, "b").writeLease())
        .isEqualTo(Duration.ofSeconds(54));
    assertThat(GRANTED.granted("i-1", Duration.ofSeconds(5), Instant.EPOCH, "b").interval())
        .isEqualTo(Duration.ofSeconds(1));
  }

  @Test
  void aShortLeaseKeepsAMarginOfOneSecond() {
    assertThat(GRANTED.granted("i-1", Duration.ofSeconds(5), Instant.EPOCH, "b").writeLease())
        .isEqualTo(Duration.ofSeconds(4));
  }

  @Test
  void aNewGrantKeepsTheFloorOnlyForTheSameHolder() {
    Heartbeat held = GRANTED.withMinimumPosition(new Position(2, 500, ""));

    assertThat(held.granted("i-1", held.ttl(), Instant.EPOCH, "b").minimumPosition()).isPresent();
    assertThat(held.granted("i-2", held.ttl(), Instant.EPOCH, "b").minimumPosition()).isEmpty();
  }

  @Test
  void aGrantIsKnownByItsTokenAndItsHolder() {
    assertThat(GRANTED.isSameGrant(GRANTED.renewed(Set.of(), "b"))).isTrue();
    assertThat(GRANTED.isSameGrant(GRANTED.takenOver("i-1", Instant.EPOCH, "b"))).isFalse();
    assertThat(GRANTED.isSameGrant(GRANTED.givenBack(TakeoverCause.HUNG, "b"))).isFalse();
  }

  @Test
  void aWriteIsKnownByItsVersionAndItsNonce() {
    Heartbeat next = GRANTED.renewed(Set.of(), "b");

    assertThat(next.isSameWrite(GRANTED.givenBack(TakeoverCause.HUNG, "b"))).isTrue();
    assertThat(next.isSameWrite(GRANTED.renewed(Set.of(), "c"))).isFalse();
    assertThat(next.isSameWrite(next.renewed(Set.of(), "b"))).isFalse();
  }

  @Test
  void aPauseIsStored() {
    Heartbeat paused = GRANTED.paused(Optional.of(Instant.EPOCH.plusSeconds(60)), "b");

    assertThat(Heartbeat.of(paused.stored(KEY)).isPaused(Instant.EPOCH)).isTrue();
  }
}
