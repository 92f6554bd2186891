package io.ec2cluster.rds.internal.readers;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.ec2cluster.rds.internal.api.CloudWatchApi.Datapoint;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReplicaLagsTest {
  private static final Duration LIMIT = Duration.ofMinutes(10);
  private static final List<String> ALL = List.of("a", "b", "c");

  private static List<String> chosen(Duration limit, Map<String, Integer> lags, String... serving) {
    return new ReplicaLags(
            limit,
            Maps.transformValues(lags, seconds -> new Datapoint(Instant.EPOCH, seconds)),
            Optional.empty())
        .choose(ALL, List.of(serving), List.of());
  }

  @Test
  void onlyReplicasWithinTheLimitGetReaders() {
    Map<String, Integer> lags = Map.of("a", 600, "b", 601, "c", -1);

    assertThat(chosen(LIMIT, lags, "b", "c")).containsExactly("a");
    assertThat(chosen(Duration.ZERO, lags)).isEqualTo(ALL);
  }

  @Test
  void lagNeverLeavesReadersWithoutAReplica() {
    assertThat(chosen(LIMIT, Map.of("a", 700, "b", 900), "b")).containsExactly("b");
    assertThat(chosen(LIMIT, Map.of("a", 700, "b", 900))).containsExactly("c");
    assertThat(chosen(LIMIT, Map.of("a", -1, "b", 900, "c", -1))).containsExactly("b");
    assertThat(chosen(LIMIT, Map.of("a", -1, "b", -1, "c", -1))).isEqualTo(ALL);
  }

  @Test
  void aReplicaWithoutAValueKeepsItsPlaceUnlessNoneHasOne() {
    assertThat(chosen(LIMIT, Map.of("a", 0), "b")).containsExactly("a", "b");
    assertThat(chosen(LIMIT, Map.of(), "b")).isEqualTo(ALL);
  }

  @Test
  void withoutCloudWatchOnlyTheCommandsOwnReplicasEnter() {
    ReplicaLags unknown = new ReplicaLags(LIMIT, Map.of(), Optional.of("denied"));

    assertThat(unknown.choose(ALL, List.of("a"), List.of("c"))).containsExactly("a", "c");
    assertThat(unknown.choose(ALL, List.of(), List.of())).isEqualTo(ALL);
  }
}
