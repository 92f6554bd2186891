package io.ec2cluster.internal.os.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackoffTest {
  @ParameterizedTest
  @CsvSource({"0, 5", "1, 5", "2, 10", "4, 40", "5, 60", "2147483647, 60"})
  void theDelayDoublesUpToItsLimit(int failures, long seconds) {
    assertThat(Backoff.delay(Duration.ofSeconds(5), Duration.ofMinutes(1), failures))
        .isEqualTo(Duration.ofSeconds(seconds));
  }
}
