package io.ec2cluster.rds.internal.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.os.fake.FakeTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ThrottleTest {

  private final FakeTime time = new FakeTime();
  private final Throttle throttle = new Throttle("CloudWatch", time);

  @Test
  void serviceThatHangsHoldsUpThreeOfAHundredClustersAndIsTriedAgainLater()
      throws InterruptedException {
    for (int cluster = 0; cluster < 100; cluster++) {
      assertThatThrownBy(() -> throttle.call(this::hang)).isInstanceOf(EnvironmentException.class);
    }
    assertThat(time.elapsed()).isBetween(Duration.ofSeconds(60), Duration.ofSeconds(61));

    time.advance(Duration.ofSeconds(30));

    assertThat(throttle.<String>call(() -> "answer")).isEqualTo("answer");
  }

  private String hang() {
    time.advance(Duration.ofSeconds(20));
    throw new EnvironmentException("no answer");
  }
}
