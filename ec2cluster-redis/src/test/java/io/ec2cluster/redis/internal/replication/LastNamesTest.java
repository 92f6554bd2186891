package io.ec2cluster.redis.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ec2cluster.EnvironmentException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class LastNamesTest {
  private static final Map<String, String> OLD = Map.of("10.0.0.2", "i-2");
  private static final Map<String, String> NEW = Map.of("10.0.0.2", "i-3");

  @Test
  void onlyTheFirstLookupCanFail() {
    LastNames names = new LastNames(Duration.ofMinutes(1));

    assertThatExceptionOfType(EnvironmentException.class)
        .isThrownBy(() -> names.find(LastNamesTest::outage));
    assertThat(names.find(() -> OLD)).isEqualTo(OLD);
    assertThat(names.find(LastNamesTest::outage)).isEqualTo(OLD);
    assertThat(names.find(() -> NEW)).isEqualTo(NEW);
  }

  @Test
  void aLookupThatHangsHoldsNobodyUpAndIsNotJoinedByOthers() {
    LastNames names = new LastNames(Duration.ofMillis(10));
    CompletableFuture<Map<String, String>> answer = new CompletableFuture<>();
    AtomicInteger others = new AtomicInteger();
    assertThat(names.find(() -> OLD)).isEqualTo(OLD);

    try {
      assertThat(names.find(answer::join)).isEqualTo(OLD);
      assertThat(names.find(() -> Map.of("10.0.0.2", "i-" + others.incrementAndGet())))
          .isEqualTo(OLD);
      assertThat(others).hasValue(0);
    } finally {
      answer.complete(NEW);
    }
  }

  private static Map<String, String> outage() {
    throw new EnvironmentException("the zone is out of reach");
  }
}
