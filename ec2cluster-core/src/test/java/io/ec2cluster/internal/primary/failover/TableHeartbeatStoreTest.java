package io.ec2cluster.internal.primary.failover;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.coordination.StoredRecord;
import io.ec2cluster.internal.cloud.fake.FakeCloud;
import io.ec2cluster.internal.cloud.fake.FakeRecordTable;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.testing.FakeHostedZone;
import io.ec2cluster.testing.FakeOperationContext;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Each write of the heartbeat lease is conditional, and each cluster has its own. */
class TableHeartbeatStoreTest {
  private final FakeRecordTable table = new FakeRecordTable();
  private final TableHeartbeatStore store = store("example.com", FailoverPolicy.AUTOMATIC);
  private final Heartbeat first =
      Heartbeat.none().granted("i-1", ofSeconds(10), Instant.EPOCH, "a");

  @Test
  void ofTwoWritesOverTheSameLeaseOnlyTheFirstIsStored() {
    Heartbeat rival = Heartbeat.none().granted("i-2", ofSeconds(10), Instant.EPOCH, "b");
    Heartbeat next = first.renewed(Set.of("i-2"), "c");

    assertThat(store.replace(Heartbeat.none(), first)).contains(first);
    assertThat(store.replace(Heartbeat.none(), rival)).contains(first);
    assertThat(store.replace(first, next)).contains(next);
    assertThat(store.replace(first, first.takenOver("i-2", Instant.EPOCH, "d"))).contains(next);
  }

  @Test
  void neitherAnObserverNorANamesakeSharesTheLease() {
    assertThat(store.replace(Heartbeat.none(), first)).contains(first);

    assertThat(store("example.com", FailoverPolicy.OBSERVE).read()).contains(Heartbeat.none());
    assertThat(store("example.org", FailoverPolicy.AUTOMATIC).read()).contains(Heartbeat.none());
  }

  @Test
  void aDamagedLeaseIsNoAnswer() {
    RecordKey key = RecordKey.of("failover", "maindb");
    table.put(Optional.empty(), new StoredRecord(key, "damaged", 1, "a"));
    TableHeartbeatStore damaged = new TableHeartbeatStore(table, key);

    assertThat(damaged.read()).isEmpty();
    assertThat(damaged.problem()).isPresent();
  }

  private TableHeartbeatStore store(String zone, FailoverPolicy failover) {
    return TableHeartbeatStore.of(
        FakeOperationContext.builder()
            .settings(
                ClusterSettings.builder("maindb")
                    .local(Path.of("unused"))
                    .zoneId("Z1")
                    .primaryName("primary." + zone)
                    .failover(failover)
                    .build())
            .cloud(
                new FakeCloud(
                        InstanceMetadata.of(Map.of("instance-id", "i-1")), FakeHostedZone.of(zone))
                    .records(table))
            .build());
  }
}
