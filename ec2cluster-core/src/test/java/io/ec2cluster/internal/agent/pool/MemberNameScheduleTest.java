package io.ec2cluster.internal.agent.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.agent.pool.MemberNameSchedule.Roster;
import io.ec2cluster.spi.Member;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The zone has names for i-1, which is the primary, and for i-2. */
class MemberNameScheduleTest {
  private static final Roster BOTH = roster(Set.of("i-2"), "i-1", "i-2");
  private static final Roster SILENT = roster(Set.of("i-2"), "i-1");
  private static final Roster ALONE = roster(Set.of(), "i-1");

  private final MemberNameSchedule schedule = new MemberNameSchedule();

  @Test
  void anIdleClusterAsksTheZoneEveryTenMinutes() {
    assertThat(keepsName(BOTH, 0)).hasValue(true);
    assertThat(keepsName(BOTH, 599)).isEmpty();
    assertThat(keepsName(BOTH, 600)).hasValue(true);
  }

  @Test
  void aFailedAttemptIsRepeatedAfterHalfAMinute() {
    assertThat(schedule.begin(BOTH, at(0))).isTrue();

    assertThat(schedule.begin(BOTH, at(29))).isFalse();
    assertThat(schedule.begin(BOTH, at(30))).isTrue();
  }

  @Test
  void aMemberLosesItsNameAMinuteAfterItWasFirstMissed() {
    assertThat(keepsName(SILENT, 0)).hasValue(true);
    assertThat(keepsName(ALONE, 40)).hasValue(true);
    assertThat(keepsName(ALONE, 59)).isEmpty();
    assertThat(keepsName(ALONE, 60)).hasValue(false);
    assertThat(keepsName(ALONE, 600)).isEmpty();
  }

  @Test
  void aSilentMemberKeepsItsNameWhileItIsInThePool() {
    assertThat(keepsName(SILENT, 0)).hasValue(true);
    assertThat(keepsName(SILENT, 60)).hasValue(true);
    assertThat(keepsName(SILENT, 63)).isEmpty();
    assertThat(keepsName(ALONE, 66)).hasValue(false);
  }

  @Test
  void aReturnOrANewTermBeginsTheMinuteAgain() {
    assertThat(keepsName(ALONE, 0)).hasValue(true);
    assertThat(keepsName(BOTH, 50)).hasValue(true);
    assertThat(keepsName(ALONE, 70)).hasValue(true);
    schedule.reset();
    assertThat(keepsName(ALONE, 200)).hasValue(true);
  }

  /** Whether i-2 keeps its name; empty if no attempt is due. */
  private Optional<Boolean> keepsName(Roster roster, int second) {
    if (!schedule.begin(roster, at(second))) {
      return Optional.empty();
    }
    assertThat(schedule.isExpected("i-1", at(second))).isTrue();
    boolean expected = schedule.isExpected("i-2", at(second));
    schedule.succeeded(at(second));
    return Optional.of(expected);
  }

  private static long at(int second) {
    return Duration.ofSeconds(second).toNanos();
  }

  private static Roster roster(Set<String> enrolled, String... living) {
    List<Member> members = Stream.of(living).map(id -> new Member(id, id, 0)).toList();
    return new Roster(members, enrolled, Optional.empty());
  }
}
