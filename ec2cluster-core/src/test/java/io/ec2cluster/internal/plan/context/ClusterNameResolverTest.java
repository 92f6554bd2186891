package io.ec2cluster.internal.plan.context;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.UsageException;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.ClusterSettings.CloudKind;
import io.ec2cluster.internal.cloud.metadata.text.UserData;
import io.ec2cluster.metadata.InstanceMetadata;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterNameResolverTest {
  @Test
  void theConfigurationIsAskedBeforeUserDataAndUserDataBeforeTheTag() {
    Map<String, String> userData = Map.of("cluster", "from-user-data");
    Map<String, String> tags = Map.of("cluster", "from-tag");

    assertThat(name(Optional.of("from-file"), tags, userData)).isEqualTo("from-file");
    assertThat(name(Optional.empty(), tags, userData)).isEqualTo("from-user-data");
    assertThat(name(Optional.empty(), tags, Map.of())).isEqualTo("from-tag");
  }

  @Test
  void aNameFoundNowhereIsAnErrorThatListsThePlaces() {
    assertThatThrownBy(() -> name(Optional.empty(), Map.of(), Map.of()))
        .isInstanceOf(UsageException.class)
        .hasMessageContainingAll("i-1", "--cluster", "configuration", "user data", "instance tag");
  }

  @Test
  void anInvalidDnsLabelIsRefusedWithItsPlace() {
    for (String bad :
        List.of("a b", "a.b", "-a", "_a", "a\nb", "{{x}}", "%(x)s", "\"", "a".repeat(64))) {
      assertThatThrownBy(() -> name(Optional.empty(), Map.of(), Map.of("cluster", bad)))
          .as(bad)
          .isInstanceOf(UsageException.class)
          .hasMessageContaining("user data")
          .hasMessageNotContaining("\n");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"cluster\":\"orders\",}",
        "{'cluster': 'orders'}",
        "{“cluster”: “orders”}",
        "{\"cluster\": \"orders\"",
        "{\"cluster\": {\"name\": \"orders\"}}",
        "cluster: orders",
        "cluster=orders\n",
        "[{\"cluster\": \"orders\"}]"
      })
  void userDataThatWasMeantToNameItIsNotPassedOver(String text) {
    UserData read = UserData.of(text.getBytes(StandardCharsets.UTF_8));
    InstanceMetadata node =
        new InstanceMetadata(
            Map.of("instance-id", "i-1"),
            Map.of("cluster", "billing"),
            read.members(),
            read.notes());

    assertThatThrownBy(() -> ClusterNameResolver.of(settings(Optional.empty()), () -> node))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("user data was ignored")
        .hasMessageNotContaining("orders");
    assertThat(ClusterNameResolver.of(settings(Optional.of("orders")), () -> node))
        .isEqualTo("orders");
  }

  @Test
  void scriptsAndOtherObjectsLeaveTheNameToTheTag() {
    for (String text :
        List.of("#!/bin/sh\ncluster=orders\n", "#cloud-config\ncluster: x\n", "{\"a\": 1}", "")) {
      UserData read = UserData.of(text.getBytes(StandardCharsets.UTF_8));
      assertThat(name(Optional.empty(), Map.of("cluster", "billing"), read.members()))
          .isEqualTo("billing");
    }
    assertThat(name(Optional.empty(), Map.of(), Map.of("Cluster", " orders "))).isEqualTo("orders");
  }

  private static String name(
      Optional<String> configured, Map<String, String> tags, Map<String, String> userData) {
    InstanceMetadata node =
        new InstanceMetadata(Map.of("instance-id", "i-1"), tags, userData, List.of());
    return ClusterNameResolver.of(settings(configured), () -> node);
  }

  private static ClusterSettings settings(Optional<String> configured) {
    ClusterSettings.Dns dns = ClusterSettings.Dns.of("Z1", "primary.example.com", Optional.empty());
    ClusterSettings settings = ClusterSettings.of("x", CloudKind.AWS, Optional.empty(), dns);
    return new ClusterSettings(
        configured,
        settings.engine(),
        settings.cloud(),
        settings.localDir(),
        settings.stateDir(),
        settings.templateSyntax(),
        settings.roleDeadline(),
        settings.aws(),
        settings.dns(),
        settings.coordination(),
        settings.hooks(),
        settings.schedule(),
        settings.scheduleAs(),
        settings.remote(),
        settings.remoteProgram(),
        settings.rejoin(),
        settings.synchronous(),
        settings.agent(),
        settings.failover(),
        settings.failoverAfter(),
        settings.failoverLag(),
        settings.backup(),
        settings.clusterConfig(),
        settings.clusterConfigInitial(),
        settings.certificates(),
        settings.acceptLoss(),
        settings.staleReads());
  }
}
