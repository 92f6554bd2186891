package io.ec2cluster.etcd.internal.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.Ec2Cluster;
import io.ec2cluster.Outcome;
import io.ec2cluster.RefusedException;
import io.ec2cluster.Report;
import io.ec2cluster.config.Configuration;
import io.ec2cluster.config.ConfigurationScope;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.etcd.NodeFixture;
import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.etcd.internal.settings.EtcdSettings;
import io.ec2cluster.internal.cloud.metadata.MetadataFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands that name the cluster otherdb on a member of maindb, with real etcd. */
@Tag("ci")
@Timeout(300)
class DataOwnerIT {
  private static final String A = "127.72.9.1";
  private static final String FOREIGN = "belongs to cluster 'maindb', not to 'otherdb'";
  private static final Map<String, Record> CHANGES =
      Map.of(
          "leave", new NoSettings(),
          "upgrade", new UpgradeCommand.Options(false, Duration.ofMinutes(1)),
          "restore",
              new RestoreCommand.Options("/no/such.snapshot", Optional.empty(), false, false),
          "refound", new RefoundCommand.Options(true, Optional.of("a test"), false));

  @Test
  void theMemberKeepsItsDataAndAStrangerHasNotLeft(@TempDir Path directory) throws Exception {
    try (NodeFixture fixture = new NodeFixture(directory, "size: 1")) {
      fixture.run("i-1", A);
      EtcdId cluster = fixture.awaitMembers(Map.of("i-1", A));
      fixture.api(A).put("key", "value");

      assertThatAllIsRefused(directory.resolve("i-1"));
      assertThat(fixture.terminate("i-1")).isEqualTo(143);
      assertThatAllIsRefused(directory.resolve("i-1"));

      fixture.run("i-1", A);
      assertThat(fixture.awaitMembers(Map.of("i-1", A))).isEqualTo(cluster);
      assertThat(fixture.api(A).get("key")).contains("value");
      assertThat(fixture.ask("leave", "i-2", "127.72.9.2").json())
          .contains("no member of maindb")
          .doesNotContain("has left");
    }
  }

  private static void assertThatAllIsRefused(Path home) throws IOException {
    Configuration other =
        Configuration.parse(
            "config.yaml",
            Files.readString(home.resolve("config.yaml")).replace("maindb", "otherdb"),
            ConfigurationScope.of(Map.of(), Map.of("etcd", EtcdSettings.class)));
    try (Ec2Cluster node =
        Ec2Cluster.builder()
            .settings(other.cluster())
            .engineSettings("etcd", other.section("etcd", EtcdSettings.class))
            .metadata(MetadataFile.of(home.resolve("metadata.json")))
            .build()) {
      CHANGES.forEach((command, options) -> {
        Report report = node.run("etcd", command, options, false);
        assertThat(report.outcome()).as(command).isEqualTo(Outcome.REFUSED);
        assertThat(report.message()).contains(FOREIGN);
      });
      assertThatThrownBy(() -> node.serve("etcd", "run", new NoSettings()))
          .isInstanceOf(RefusedException.class)
          .hasMessageContaining(FOREIGN);
    }
  }
}
