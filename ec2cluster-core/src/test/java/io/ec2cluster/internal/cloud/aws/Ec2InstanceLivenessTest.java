package io.ec2cluster.internal.cloud.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.role.OwnerLife;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.ec2.model.Instance;

/** Only a stop that gave up the instance's memory proves that its engine does not go on. */
class Ec2InstanceLivenessTest {
  @ParameterizedTest
  @CsvSource({
    "Client.UserInitiatedShutdown, false, , STOPPED",
    "Client.InstanceInitiatedShutdown, false, , STOPPED",
    "Server.ScheduledStop, false, , STOPPED",
    ", false, , STOPPED",
    "Client.UserInitiatedHibernate, true, , NOT_PROVEN",
    "Client.UserInitiatedHibernate, false, , NOT_PROVEN",
    "Client.UserInitiatedShutdown, true, , STOPPED",
    // 'systemctl hibernate' looks like this.
    "Client.InstanceInitiatedShutdown, true, , NOT_PROVEN",
    "Server.ScheduledStop, true, , NOT_PROVEN",
    ", true, , NOT_PROVEN",
    "Server.SpotInstanceShutdown, false, spot, NOT_PROVEN",
    "Client.UserInitiatedShutdown, false, spot, STOPPED",
  })
  void stopped(String reason, boolean hibernation, String lifecycle, OwnerLife life) {
    Instance.Builder instance =
        Instance.builder()
            .instanceId("i-1")
            .state(state -> state.name("stopped"))
            .hibernationOptions(options -> options.configured(hibernation))
            .instanceLifecycle(lifecycle);
    if (reason != null) {
      instance.stateReason(why -> why.code(reason));
    }

    assertThat(Ec2InstanceLiveness.of(instance.build())).isEqualTo(life);
  }

  @Test
  void terminatedIsDeadWhateverItWasBefore() {
    Instance instance =
        Instance.builder()
            .state(state -> state.name("terminated"))
            .hibernationOptions(options -> options.configured(true))
            .stateReason(why -> why.code("Client.UserInitiatedHibernate"))
            .build();

    assertThat(Ec2InstanceLiveness.of(instance)).isEqualTo(OwnerLife.DEAD);
  }
}
