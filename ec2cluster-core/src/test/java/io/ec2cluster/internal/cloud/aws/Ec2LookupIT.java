package io.ec2cluster.internal.cloud.aws;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.aws.AwsClients;
import io.ec2cluster.aws.AwsRetry;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.internal.os.fake.FakeTime;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.spi.InstanceState;
import io.ec2cluster.testing.standin.Ec2StandIn;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Many instances at once, also while EC2 does not report all of them. */
@Timeout(60)
class Ec2LookupIT {
  private static final InstanceState UNKNOWN =
      new InstanceState("unknown", OwnerLife.NOT_PROVEN, false);

  private final Ec2StandIn ec2 = Ec2StandIn.start(id -> {});
  private final AwsClients clients =
      AwsClients.builder(ClusterSettings.Aws.defaults())
          .environment(
              Map.of(
                  "AWS_ENDPOINT_URL_EC2", ec2.endpoint().toString(),
                  "AWS_ACCESS_KEY_ID", "testing",
                  "AWS_SECRET_ACCESS_KEY", "testing",
                  "AWS_REGION", "eu-west-1"))
          .build();
  private final FakeTime time = new FakeTime();
  private final Ec2Lookup lookup =
      new Ec2Lookup(clients::ec2, new AwsRetry(time, new Random(1), Duration.ofMinutes(2)));

  @AfterEach
  void close() {
    clients.close();
    ec2.close();
  }

  @Test
  void aHibernatedInstanceIsReportedAsStoppedAndProvesNothing() {
    ec2.hibernate("i-1");

    assertThat(lookup.find(Set.of("i-1", "i-none")).states())
        .isEqualTo(Map.of("i-1", new InstanceState("stopped", OwnerLife.NOT_PROVEN, false)));
  }

  @Test
  void inADisruptedZoneEachInstanceIsAskedForAloneAndAnErrorMeansUnknown() {
    ec2.run("i-here");
    ec2.run("i-there");
    ec2.disrupt(Set.of("i-there"));

    Ec2Lookup.Found found = lookup.find(Set.of("i-here", "i-there", "i-none"));

    assertThat(found.states())
        .isEqualTo(
            Map.of(
                "i-here",
                new InstanceState("running", OwnerLife.NOT_PROVEN, false),
                "i-there",
                UNKNOWN));
    assertThatThrownBy(found::complete)
        .isInstanceOf(EnvironmentException.class)
        .hasMessageContaining("i-there");
    assertThat(time.elapsed()).isLessThan(Duration.ofSeconds(30));
  }

  @Test
  void anErrorNeitherRemovesAMarkNorBringsOneBack() {
    Set<String> both = Set.of("i-marked", "i-freed");
    both.forEach(ec2::run);
    both.forEach(id -> ec2.tag(id, Map.of("ec2cluster:no-promote", "true")));
    assertThat(lookup.states(both).values()).allMatch(InstanceState::noPromote);
    ec2.tag("i-freed", Map.of());
    assertThat(lookup.states(Set.of("i-freed")).values()).noneMatch(InstanceState::noPromote);

    ec2.disrupt(both);

    assertThat(lookup.states(both))
        .containsEntry("i-freed", UNKNOWN)
        .containsEntry("i-marked", new InstanceState("unknown", OwnerLife.NOT_PROVEN, true));
  }

  @Test
  void aMissingPermissionIsNamedAfterOneQuestion() {
    ec2.run("i-1");
    ec2.deny("DescribeInstances");

    assertThatThrownBy(() -> lookup.find(Set.of("i-1", "i-2")))
        .isInstanceOf(EnvironmentException.class)
        .hasMessageContaining("permission ec2:DescribeInstances on * is missing");
    assertThat(time.elapsed()).isZero();
  }
}
