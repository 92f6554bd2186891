package io.ec2cluster.etcd.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.ec2cluster.etcd.UsualMembers;
import io.ec2cluster.etcd.internal.api.ClusterMember;
import io.ec2cluster.etcd.internal.api.EtcdApi;
import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.etcd.internal.api.EtcdStatus;
import io.ec2cluster.etcd.internal.cluster.ClusterView;
import io.ec2cluster.internal.os.fake.FakeTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A learner that answers nobody, as its leader's metrics show it. The grace is 1 min. */
class StuckLearnerDetectorTest {
  private static final String SENT = "etcd_network_peer_sent_bytes_total{To=\"a2\"}";
  private static final String SENDING = "etcd_network_snapshot_send_inflights_total{To=\"a2\"}";
  private static final String FAILED = "etcd_network_snapshot_send_failures{To=\"a2\"}";
  private static final ClusterMember LEADER =
      UsualMembers.entry(1, UsualMembers.member("i-1", "10.0.0.1"));
  private static final ClusterMember LEARNER =
      new ClusterMember(new EtcdId(0xa2), "", List.of("http://10.0.0.2:2380"), List.of(), true);
  private static final ClusterView CLUSTER =
      new ClusterView(
          new EtcdId(9), List.of(LEADER, LEARNER), LEADER.id(), 9, Set.of(LEADER.id()), "");

  private final FakeTime time = new FakeTime();
  private final Map<String, Double> metrics = new HashMap<>();
  private final StuckLearnerDetector watch =
      new StuckLearnerDetector(url -> leader(), time, Duration.ofMinutes(1));
  private long databaseSize;

  @ParameterizedTest
  @CsvSource({
    // Bytes sent per look, snapshots under way, failed ones, MiB of data, seconds until stuck.
    "0, 0, 0, 0, 60",
    "2000, 0, 0, 0, 60",
    "0, 0, 0, 2000, 260",
    "0, 1, 3, 0, 60",
    "0, 1, 2, 0, 3660",
    "0, 1, 0, 2000, 5660",
    "100000, 0, 0, 0, 3660"
  })
  void patienceDependsOnWhatTheLeaderSends(
      double bytes, double sending, double failed, long size, int expected)
      throws InterruptedException {
    metrics.putAll(Map.of(SENDING, sending, FAILED, failed));
    databaseSize = size << 20;

    while (!watch.isStuck(CLUSTER, LEARNER) && time.elapsed().toHours() < 2) {
      time.advance(Duration.ofSeconds(5));
      metrics.merge(SENT, bytes, Double::sum);
    }

    assertThat(time.elapsed()).isEqualTo(Duration.ofSeconds(expected));
  }

  @Test
  void timeWithoutALookDoesNotCount() throws InterruptedException {
    assertThat(watch.isStuck(CLUSTER, LEARNER)).isFalse();

    time.advance(Duration.ofMinutes(10));

    assertThat(watch.isStuck(CLUSTER, LEARNER)).isFalse();
  }

  private EtcdApi leader() {
    EtcdStatus status =
        new EtcdStatus(
            new EtcdId(9), LEADER.id(), LEADER.id(), false, "3.4.23", databaseSize, 9, 9);
    return Reflection.newProxy(
        EtcdApi.class,
        (proxy, method, none) -> method.getName().equals("status") ? status : metrics);
  }
}
