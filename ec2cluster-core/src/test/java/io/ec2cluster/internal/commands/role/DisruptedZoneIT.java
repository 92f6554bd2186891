package io.ec2cluster.internal.commands.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Ec2Cluster;
import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.aws.AwsCloud;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.ClusterSettings.CloudKind;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.role.PromoteOptions;
import io.ec2cluster.spi.EngineCatalog;
import io.ec2cluster.testing.standin.Ec2StandIn;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** EC2 does not report the primary, which is lost. */
@Timeout(60)
class DisruptedZoneIT {
  private final MemoryCluster cluster;
  private final Path state;

  DisruptedZoneIT(@TempDir Path state) {
    this.state = state;
    this.cluster = MemoryCluster.running(state, 3);
    cluster.engine(1).running = Optional.empty();
  }

  @Test
  void byForceTheRoleAndTheNameLeaveAPrimaryInADisruptedZone() {
    assertThatOnlyForcePromotes(ec2 -> ec2.disrupt(Set.of("i-1")));
  }

  @Test
  void byForceTheyDoSoWithoutThePermissionToAskForInstances() {
    assertThatOnlyForcePromotes(ec2 -> ec2.deny("DescribeInstances"));
  }

  private void assertThatOnlyForcePromotes(Consumer<Ec2StandIn> fault) {
    ClusterSettings settings =
        ClusterSettings.of(
                "maindb",
                CloudKind.AWS,
                Optional.empty(),
                ClusterSettings.Dns.of(
                    "Z1", MemoryCluster.PRIMARY.text(), Optional.of(MemoryCluster.REPLICA.text())))
            .withStateDir(state);
    try (Ec2StandIn ec2 = Ec2StandIn.start(id -> {});
        Ec2Cluster node =
            Ec2Cluster.builder()
                .catalog(EngineCatalog.of(cluster.engine(2)))
                .settings(settings)
                .cloud(cloud(settings, cluster, ec2))
                .environment(Map.of())
                .time(cluster.time)
                .build()) {
      Set.of("i-1", "i-2", "i-3").forEach(ec2::run);
      fault.accept(ec2);

      Report plain = node.run("memory", "promote", options(false), false);
      Report forced = node.run("memory", "promote", options(true), false);

      assertThat(plain.outcome()).as(plain.message()).isEqualTo(Outcome.REFUSED);
      assertThat(forced.outcome()).as(forced.message()).isEqualTo(Outcome.DONE);
      assertThat(cluster.targets(MemoryCluster.PRIMARY)).containsExactly("10.0.0.2");
      assertThat(cluster.targets(MemoryCluster.REPLICA)).containsExactly("10.0.0.3");
    }
  }

  private static PromoteOptions options(boolean force) {
    return new PromoteOptions(Optional.empty(), Optional.empty(), force, false, Optional.empty());
  }

  private static AwsCloud cloud(ClusterSettings settings, MemoryCluster cluster, Ec2StandIn ec2) {
    return AwsCloud.builder(settings)
        .environment(
            Map.of(
                "AWS_ENDPOINT_URL_EC2", ec2.endpoint().toString(),
                "AWS_ACCESS_KEY_ID", "testing",
                "AWS_SECRET_ACCESS_KEY", "testing",
                "AWS_REGION", "eu-west-1"))
        .metadata(() -> InstanceMetadata.of(Map.of("instance-id", "i-2", "local-ipv4", "10.0.0.2")))
        .zone(cluster.zone)
        .time(cluster.time)
        .build();
  }
}
