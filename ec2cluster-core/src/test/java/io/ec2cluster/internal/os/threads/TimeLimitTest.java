package io.ec2cluster.internal.os.threads;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.os.fake.FakeTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class TimeLimitTest {
  private final FakeTime time = new FakeTime();

  @Test
  void saysWhyHowLongAndWhatShortensTheWait() throws InterruptedException {
    TimeLimit limit = TimeLimit.of(time, Duration.ofHours(24), "rds.wait.deadline");
    time.sleep(Duration.ofMinutes(125));

    assertThat(limit.words("s1 is creating"))
        .isEqualTo("s1 is creating (2 of 24 h; limit: rds.wait.deadline)");
    assertThat(limit.left()).isEqualTo(Duration.ofMinutes(1315));
  }

  @Test
  void isOverAtTheLimit() throws InterruptedException {
    TimeLimit limit = TimeLimit.of(time, Duration.ofSeconds(5), "");
    time.sleep(Duration.ofSeconds(4));
    assertThat(limit.isOver()).isFalse();

    time.sleep(Duration.ofSeconds(1));

    assertThat(limit.isOver()).isTrue();
    assertThat(limit.words("stopping")).isEqualTo("stopping (5 of 5 s)");
  }
}
