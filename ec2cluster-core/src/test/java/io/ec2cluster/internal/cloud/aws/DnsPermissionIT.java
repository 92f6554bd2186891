package io.ec2cluster.internal.cloud.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.aws.AwsCloud;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.Configuration;
import io.ec2cluster.config.ConfigurationScope;
import io.ec2cluster.dns.ChangeBatch;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.store.DnsPermission;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.testing.FakeOperationContext;
import io.ec2cluster.testing.standin.Route53Action;
import io.ec2cluster.testing.standin.Route53Fault;
import io.ec2cluster.testing.standin.Route53StandIn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The agent's and doctor's test of the permission to change the names. */
class DnsPermissionIT {
  @Test
  void aDenialOrADoubtIsReportedUntilItIsLiftedAndNothingIsChanged(@TempDir Path state) {
    try (Route53StandIn route53 = Route53StandIn.start()) {
      ClusterSettings settings =
          Configuration.parse(
                  "config.yaml",
                  "cluster: maindb\ndns: {zone-id: %s, primary-name: primary.example.com, replica-name: replica.example.com}"
                      .formatted(route53.createZone("example.com").id()),
                  ConfigurationScope.of(Map.of(), Map.of()))
              .cluster();
      try (AwsCloud cloud =
          AwsCloud.builder(settings)
              .environment(
                  Map.of(
                      "AWS_ENDPOINT_URL_ROUTE_53",
                      route53.endpoint().toString(),
                      "AWS_REGION",
                      "eu-west-1",
                      "AWS_ACCESS_KEY_ID",
                      "testing",
                      "AWS_SECRET_ACCESS_KEY",
                      "testing"))
              .metadata(() -> InstanceMetadata.of(Map.of("instance-id", "i-1")))
              .build()) {
        OperationContext context =
            FakeOperationContext.builder()
                .settings(settings)
                .cloud(cloud)
                .stateDirectory(state)
                .build();
        RecordSet primary =
            RecordSet.pointing(context.names().primary(), Duration.ofSeconds(5), "10.0.0.1");
        cloud.zone().apply(ChangeBatch.commented("test").create(primary).build());
        DnsPermission permission = new DnsPermission(context);
        permission.check();

        route53.faults().deny(Route53Action.CHANGE_RECORD_SETS);
        assertThat(permission.finding()).as("Route 53 is not asked").isEmpty();
        permission.check();
        assertThat(permission.finding()).get().asString().contains("AccessDenied");

        route53.faults().clear();
        route53.faults().next(Route53Action.CHANGE_RECORD_SETS, Route53Fault.UNAVAILABLE);
        assertThat(permission.finding()).get().asString().contains("AccessDenied");
        assertThat(permission.finding()).isEmpty();

        route53.faults().next(Route53Action.CHANGE_RECORD_SETS, 2, Route53Fault.UNAVAILABLE);
        permission.check();
        assertThat(permission.finding())
            .get()
            .asString()
            .contains("not-checked", "DNS names is not known");
        assertThat(permission.finding()).isEmpty();
        assertThat(cloud.zone().list(primary.name())).containsExactly(primary);
      }
    }
  }
}
