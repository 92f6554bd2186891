package io.ec2cluster.internal.agent.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.internal.commands.role.RecoveryPlans;
import io.ec2cluster.internal.primary.admission.AdmissionFacts;
import io.ec2cluster.internal.primary.admission.PrimaryAdmission;
import io.ec2cluster.internal.primary.admission.PrimaryAdmission.Cause;
import io.ec2cluster.internal.primary.admission.PrimaryAdmission.Moment;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.primary.failover.MadeUpHeartbeats;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A successor that has lost data leaves the token, so that another candidate can take over. */
class InterruptedTakeoverTest {
  private final NodeInMemory node;
  private final RoleRecord claim;
  private final Heartbeat last;

  InterruptedTakeoverTest(@TempDir Path folder) throws IOException {
    node = new NodeInMemory(folder);
    node.initAsReplica();
    last = MadeUpHeartbeats.withFloor(node.heartbeat(), 100);
    claim = node.claim();
  }

  @AfterEach
  void close() throws IOException {
    node.close();
  }

  @Test
  void aCrashThatHasLostNothingIsNoObstacle() {
    node.server.crash();

    Report report = check();

    assertThat(report.outcome()).isEqualTo(Outcome.DONE);
    assertThat(report.steps()).isEmpty();
  }

  @Test
  void aPromotedServerWithoutItsDataLeavesTheRecordAlone() {
    node.server.crash();
    node.server.data =
        new NodeData(NodeData.Kind.EMPTY, Optional.empty(), Optional.of(Role.PRIMARY), "no file");

    assertThat(check().outcome()).isEqualTo(Outcome.REFUSED);
    assertThat(check().message())
        .contains("lease release --force")
        .doesNotContain("promote --force");
    assertThat(node.record()).isEqualTo(claim);
  }

  @Test
  void aReplicaThatHasRestartedWithLessGivesTheRoleBack() {
    RoleRecordClient client =
        new RoleRecordClient(
            node.engine,
            Optional::empty,
            () -> Optional.of(MadeUpHeartbeats.withFloor(node.heartbeat(), 100)),
            () -> {},
            (own, found) -> false,
            node.log);
    node.server.restarted = true;
    assertThat(client.promotion(claim)).isPresent();

    node.server.offset = 99;

    assertThat(client.promotion(claim)).isEmpty();
    assertThat(check().outcome()).isEqualTo(Outcome.DONE);
    assertThat(node.record().owner().instanceId()).isEqualTo("i-2");
    assertThat(node.record().token()).isEqualTo(claim.token());
  }

  @Test
  void aReplicaThatWasStartedAgainHasToShowTheMinimumPosition() {
    assertThat(objection()).isEmpty();
    node.server.offset = 99;
    assertThat(objection()).contains("may have lost data", "lease release", "promote --force");
    node.server.running = Optional.empty();
    assertThat(objection()).as("also after a person has stopped it").isNotEmpty();
  }

  @Test
  void afterACrashTheEngineJudgesItsFiles() {
    node.server.crash();
    assertThat(objection()).isEmpty();
    node.server.outdated = Optional.of("i-3 has not said what it has");
    assertThat(objection()).contains("i-3 has not said what it has");
  }

  private String objection() {
    AdmissionFacts facts =
        new AdmissionFacts(node.engine.context(), node.server).withHeartbeat(last);
    return PrimaryAdmission.judge(Cause.RESUME, Moment.BEFORE_SERVER, facts).orElse("");
  }

  private Report check() {
    return node.engine.run(RecoveryPlans.checkTakeover(node.server, claim, last));
  }
}
