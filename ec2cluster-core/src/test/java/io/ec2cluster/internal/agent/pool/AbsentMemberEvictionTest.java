package io.ec2cluster.internal.agent.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.spi.Follower;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.Standing;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class AbsentMemberEvictionTest {
  private static final Member MEMBER = new Member("i-2", "10.0.0.2", 5432);

  private final AbsentMemberEviction absences = new AbsentMemberEviction();
  private Standing.Answer answer = Standing.Answer.NO;
  private int questions;

  @Test
  void aMemberThatStreamsIsNeverAsked() {
    assertThat(isOverdueAt(0, behind(0))).isFalse();
    assertThat(isOverdueAt(60, behind(0))).isFalse();
    assertThat(questions).isZero();
  }

  @Test
  void aDisconnectedMemberLeavesAfterThirtySecondsEvenIfItAnswers() {
    answer = Standing.Answer.YES;
    assertThat(isOverdueAt(0, behind(0))).isFalse();
    assertThat(isOverdueAt(29)).isFalse();
    assertThat(isOverdueAt(30)).isTrue();
  }

  @Test
  void aConnectionThatFallsBehindCountsOnlyWhileItsMemberAnswers() {
    answer = Standing.Answer.YES;
    assertThat(isOverdueAt(0, behind(0))).isFalse();
    assertThat(isOverdueAt(30, behind(10))).isFalse();
    answer = Standing.Answer.NO;
    assertThat(isOverdueAt(60, behind(10))).isTrue();
  }

  @Test
  void aMemberThatWasNeverListedLeavesOnlyIfItIsSilent() {
    assertThat(isOverdueAt(0)).isFalse();
    int second = 0;
    for (Standing.Answer given : Standing.Answer.values()) {
      answer = given;
      second += 30;
      assertThat(isOverdueAt(second)).isEqualTo(given == Standing.Answer.NO);
    }
  }

  @Test
  void aMemberThatJoinsAgainStaysUntilItWasSeenAliveAndIsLostAgain() {
    assertThat(isOverdueAt(0, behind(0))).isFalse();
    absences.markRemoved(MEMBER);
    assertThat(absences.overdue(List.of(), List.of(), any -> answer, 1)).isEmpty();

    assertThat(isOverdueAt(60)).isFalse();
    assertThat(isOverdueAt(120)).isFalse();
    assertThat(isOverdueAt(130, behind(0))).isFalse();
    assertThat(isOverdueAt(160)).isTrue();
  }

  @Test
  void theTimeWithoutAPrimaryDoesNotCount() {
    assertThat(isOverdueAt(0, behind(0))).isFalse();
    absences.excuse(Duration.ofSeconds(100).toNanos());
    assertThat(isOverdueAt(129)).isFalse();
    assertThat(isOverdueAt(130)).isTrue();
  }

  private static Follower behind(long bytes) {
    return new Follower("i-2", true, "streaming", false, OptionalLong.of(bytes), Optional.empty());
  }

  private boolean isOverdueAt(int second, Follower... followers) {
    return absences
        .overdue(
            List.of(MEMBER),
            List.of(followers),
            member -> {
              questions++;
              return answer;
            },
            Duration.ofSeconds(second).toNanos())
        .contains(MEMBER);
  }
}
