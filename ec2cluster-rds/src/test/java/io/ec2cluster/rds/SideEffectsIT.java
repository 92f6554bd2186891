package io.ec2cluster.rds;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.rds.standin.StandInInstance;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** RDS's defaults must not make a request do more than the user has asked for. */
class SideEffectsIT {
  private static final String SMALL = "db.t3.micro";
  private static final String LARGE = "db.r6g.large";

  @Test
  void noCommandChangesAClassAtOnceBesideAPendingUpgrade() {
    try (RdsFixture fixture =
        withPendingUpgrades(
            "master: {instance-id: m1}, replicas: [{id: s1, instance-class: %s}]"
                .formatted(LARGE))) {
      Report modified =
          fixture.run(
              "modify-instance", Map.of("id", List.of("m1"), "instance-class", List.of(LARGE)));

      assertThat(modified.outcome()).isEqualTo(Outcome.REFUSED);
      assertThat(modified.message()).contains("pending modifications (EngineVersion)");
      assertThat(fixture.create("c").outcome()).isEqualTo(Outcome.REFUSED);
      assertUnchanged(fixture);
    }
  }

  @Test
  void theScheduleWaitsForAPendingUpgrade() throws InterruptedException {
    try (RdsFixture fixture =
        withPendingUpgrades(
            "master: {instance-id: m1}, replicas: [{id: s1}], schedule: [{calendar: '0 0 * * *', master-class: %1$s, replica-class: %1$s}]"
                .formatted(LARGE))) {
      for (int pass = 0; pass < 10; pass++) {
        assertThat(Rds.of(fixture.node().cluster(), "c").runOnce().message()).contains("pending");
        fixture.time().sleep(Duration.ofMinutes(1));
      }

      assertUnchanged(fixture);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ", publicly-accessible: true"})
  void aRestoredMasterAndItsReplicasArePublicOnlyOnRequest(String more) {
    try (RdsFixture fixture =
        fixture(
            "master: {instance-id: m1, snapshot: snap, restore: if-missing%s}, replicas: [{id: s1}]"
                .formatted(more))) {
      fixture.account().snapshot("snap");

      assertThat(fixture.create("c").outcome()).isEqualTo(Outcome.DONE);

      for (String id : List.of("m1", "s1")) {
        assertThat(fixture.account().find(id).orElseThrow().asked())
            .containsEntry("PubliclyAccessible", String.valueOf(!more.isEmpty()));
      }
    }
  }

  private static RdsFixture fixture(String cluster) {
    return new RdsFixture("{clusters: {c: {%s}}}".formatted(cluster));
  }

  private static RdsFixture withPendingUpgrades(String cluster) {
    RdsFixture fixture = fixture(cluster);
    fixture
        .account()
        .put(StandInInstance.standalone("m1", SMALL).withPendingVersion("17.6"))
        .put(StandInInstance.replica("s1", "m1", SMALL).withPendingVersion("17.6"));
    fixture.cloudWatch().always("ReplicaLag", "s1", 0);
    return fixture;
  }

  private static void assertUnchanged(RdsFixture fixture) {
    for (String id : List.of("m1", "s1")) {
      StandInInstance instance = fixture.account().find(id).orElseThrow();
      assertThat(instance.instanceClass()).isEqualTo(SMALL);
      assertThat(instance.pendingClass()).isEmpty();
    }
  }
}
