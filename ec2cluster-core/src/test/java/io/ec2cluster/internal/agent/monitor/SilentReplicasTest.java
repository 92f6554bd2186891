package io.ec2cluster.internal.agent.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SilentReplicasTest {
  private final SilentReplicas replicas = new SilentReplicas();

  @Test
  void aReplicaThatConfirmsNothingIsSilentUntilItDoes() {
    assertThat(at(0, 100)).isEmpty();
    assertThat(at(3000, 100)).isEmpty();
    assertThat(replicas.untilNext(nanos(3000))).contains(Duration.ofMillis(500));

    assertThat(at(3500, 100)).containsOnly("i-2");
    assertThat(at(60_000, 100)).containsOnly("i-2");
    assertThat(replicas.untilNext(nanos(60_000))).isEmpty();

    assertThat(at(61_000, 101)).isEmpty();
  }

  @Test
  void aReplicaThatIsAlwaysBehindButMovesIsNotSilent() {
    for (int second = 0; second < 10; second++) {
      assertThat(at(second * 1000L, second)).isEmpty();
    }
  }

  @Test
  void theTimeBeginsAgainAfterAReplicaHadEverything() {
    assertThat(at(0, 100)).isEmpty();
    assertThat(replicas.update(Map.of(), nanos(1000))).isEmpty();

    assertThat(at(4000, 100)).isEmpty();
  }

  private Set<String> at(long millis, long confirmed) {
    return replicas.update(Map.of("i-2", confirmed), nanos(millis));
  }

  private static long nanos(long millis) {
    return Duration.ofMillis(millis).toNanos();
  }
}
