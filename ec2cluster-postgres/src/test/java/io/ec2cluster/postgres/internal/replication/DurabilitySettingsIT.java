package io.ec2cluster.postgres.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.config.ClusterSettings.Synchronous;
import io.ec2cluster.postgres.TestCluster;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.spi.Maintenance.Caveat;
import io.ec2cluster.spi.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class DurabilitySettingsIT {
  private final TestCluster cluster = new TestCluster();

  @AfterEach
  void stopServers() {
    cluster.close();
  }

  @Test
  void anOldVersionIsNamedOnceASecondReplicaCouldConfirmForAFrozenPrimary() throws IOException {
    Path bin = cluster.elevenBinaries();
    Node primary = cluster.node(11, settings -> settings.binDirectory(bin));
    cluster.configure(Synchronous.of(1, false));
    cluster.init(primary).orThrow();
    cluster.init(cluster.node(12, settings -> settings.binDirectory(bin))).orThrow();
    assertThat(caveats(primary)).noneMatch(text -> text.contains("frozen"));

    cluster.init(cluster.node(13, settings -> settings.binDirectory(bin))).orThrow();
    assertThat(caveats(primary))
        .anySatisfy(text -> assertThat(text).contains("Postgres 11", "frozen", "13 or newer"));

    cluster.configure(Synchronous.defaults());
    assertThat(caveats(primary)).noneMatch(text -> text.contains("frozen"));
  }

  private List<String> caveats(Node node) {
    return new DurabilitySettings(cluster.server(node))
        .of(new Member(node.id(), node.address(), cluster.port())).stream()
            .map(Caveat::text)
            .toList();
  }
}
