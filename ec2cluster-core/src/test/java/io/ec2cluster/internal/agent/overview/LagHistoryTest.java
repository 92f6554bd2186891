package io.ec2cluster.internal.agent.overview;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.agent.overview.LagHistory.Lag;
import io.ec2cluster.internal.os.fake.FakeTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LagHistoryTest {
  private final FakeTime time = new FakeTime();
  private final LagHistory history = new LagHistory(time);

  @Test
  void theLargestLagOfEachMinuteIsKeptForAnHour() {
    history.add("i-2", 5);
    history.add("i-2", 9);
    history.add("i-2", 7);
    time.advance(Duration.ofMinutes(59));
    history.add("i-2", 0);

    assertThat(history.lastHour().get("i-2")).containsExactly(new Lag(59, 9), new Lag(0, 0));

    time.advance(Duration.ofMinutes(1));

    assertThat(history.lastHour().get("i-2")).containsExactly(new Lag(1, 0));
  }

  @Test
  void theLeastRecentlySeenMemberIsForgottenFirst() {
    for (int i = 0; i < 1000; i++) {
      history.add("i-" + i, i);
      history.add("i-0", i);
    }

    assertThat(history.lastHour()).hasSize(100).containsKeys("i-0", "i-999");
  }
}
