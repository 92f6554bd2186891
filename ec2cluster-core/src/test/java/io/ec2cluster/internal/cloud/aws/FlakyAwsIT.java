package io.ec2cluster.internal.cloud.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Ec2Cluster;
import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.aws.AwsCloud;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.Configuration;
import io.ec2cluster.config.ConfigurationScope;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.commands.role.MemoryEngine;
import io.ec2cluster.internal.os.fake.FakeTime;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.role.FailoverPauseOptions;
import io.ec2cluster.role.InitOptions;
import io.ec2cluster.role.LeaveOptions;
import io.ec2cluster.role.PoolCheckOptions;
import io.ec2cluster.role.PoolLeaveOptions;
import io.ec2cluster.role.RestartOptions;
import io.ec2cluster.role.StatusOptions;
import io.ec2cluster.spi.EngineCatalog;
import io.ec2cluster.testing.standin.Ec2StandIn;
import io.ec2cluster.testing.standin.Route53StandIn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The usual commands, while every request to Route 53, EC2 and DynamoDB fails once. */
@Tag("ci")
@Timeout(300)
class FlakyAwsIT {
  private final Map<String, MemoryEngine> engines =
      Map.of("i-1", new MemoryEngine(), "i-2", new MemoryEngine());
  private final FakeTime time = new FakeTime();

  @ParameterizedTest
  @EnumSource(FlakyLink.Fault.class)
  void noCommandFails(FlakyLink.Fault fault, @TempDir Path state) throws Exception {
    ClusterSettings settings = settings(state);
    try (Route53StandIn route53 = Route53StandIn.start();
        Ec2StandIn ec2 = Ec2StandIn.start(id -> {});
        SmallDynamoDb dynamoDb = new SmallDynamoDb();
        FlakyLink zone = new FlakyLink(route53.endpoint(), fault);
        FlakyLink instances = new FlakyLink(ec2.endpoint(), fault);
        FlakyLink table = new FlakyLink(dynamoDb.endpoint(), fault);
        AwsCloud first = cloud(1, settings, zone, instances, table);
        AwsCloud second = cloud(2, settings, zone, instances, table);
        Ec2Cluster primary = node(settings, first);
        Ec2Cluster replica = node(settings, second)) {
      route53.createZone("Z1", "example.com", false);
      engines.keySet().forEach(ec2::run);
      engines.values().forEach(engine -> engine.others = engines);

      run(primary, "init", InitOptions.defaults());
      run(replica, "init", InitOptions.defaults());
      assertThat(replica.ask("memory", "lease show", new NoSettings()).text())
          .contains("the role record is in the DynamoDB table");
      run(replica, "failover pause", new FailoverPauseOptions(Optional.empty()));

      assertThat(replica.ask("memory", "status", StatusOptions.once()).text())
          .contains("failover is paused")
          .doesNotContain("not known", "attempts failed");
      assertThat(replica.ask("memory", "failover", new NoSettings()).text())
          .contains("failover is paused")
          .doesNotContain("attempts failed");

      run(replica, "failover resume", new NoSettings());
      run(replica, "pool leave", new PoolLeaveOptions(true));
      run(replica, "pool join", new NoSettings());
      run(replica, "pool check", new PoolCheckOptions(false));
      run(replica, "restart", new RestartOptions(false, false, false));
      run(replica, "leave", new LeaveOptions(false, false, true, Optional.of(Duration.ZERO)));
      run(primary, "leave", new LeaveOptions(true, false, true, Optional.empty()));

      assertThat(Map.of("zone", zone, "instances", instances, "table", table))
          .allSatisfy((name, link) -> assertThat(link.failures()).as(name).isPositive());
    }
  }

  private static void run(Ec2Cluster node, String command, Record options) {
    Report report = node.run("memory", command, options, false);
    assertThat(report.outcome()).as(command + ": " + report.message()).isEqualTo(Outcome.DONE);
    assertThat(report.notes()).as(command).noneMatch(note -> note.contains("attempts failed"));
  }

  private static ClusterSettings settings(Path state) {
    String text =
        """
        cluster: maindb
        state-dir: %s
        failover: automatic
        coordination: {table: records}
        dns:
          zone-id: Z1
          primary-name: primary.maindb.example.com
          replica-name: replica.maindb.example.com
        """
            .formatted(state);
    return Configuration.parse("config.yaml", text, ConfigurationScope.of(Map.of(), Map.of()))
        .cluster();
  }

  private AwsCloud cloud(
      int node, ClusterSettings settings, FlakyLink zone, FlakyLink instances, FlakyLink table) {
    Map<String, String> keys = Map.of("instance-id", "i-" + node, "local-ipv4", "127.0.0." + node);
    return AwsCloud.builder(settings)
        .environment(
            Map.of(
                "AWS_ENDPOINT_URL_ROUTE_53",
                zone.endpoint(),
                "AWS_ENDPOINT_URL_EC2",
                instances.endpoint(),
                "AWS_ENDPOINT_URL_DYNAMODB",
                table.endpoint(),
                "AWS_ACCESS_KEY_ID",
                "testing",
                "AWS_SECRET_ACCESS_KEY",
                "testing",
                "AWS_REGION",
                "eu-west-1"))
        .metadata(() -> InstanceMetadata.of(keys))
        .time(time)
        .build();
  }

  private Ec2Cluster node(ClusterSettings settings, AwsCloud cloud) {
    MemoryEngine engine =
        Optional.ofNullable(engines.get(cloud.metadata().instanceId())).orElseThrow();
    return Ec2Cluster.builder()
        .catalog(EngineCatalog.of(engine))
        .settings(settings)
        .cloud(cloud)
        .environment(Map.of())
        .time(time)
        .build();
  }
}
