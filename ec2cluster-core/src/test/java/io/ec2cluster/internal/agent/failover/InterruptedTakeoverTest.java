package io.ec2cluster.internal.agent.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.internal.failover.MadeUpHeartbeats;
import io.ec2cluster.internal.role.RecoveryPlans;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.Role;
import io.ec2cluster.role.RoleRecord;
import io.ec2cluster.spi.Position;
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
  private final Optional<Position> floor;

  InterruptedTakeoverTest(@TempDir Path folder) throws IOException {
    node = new NodeInMemory(folder);
    node.initAsReplica();
    floor = node.server.standing().position();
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
    assertThat(client.read().join()).contains(claim);

    node.server.offset = 99;

    assertThat(client.read().join()).as("what the protocol would disarm").isEmpty();
    assertThat(check().outcome()).isEqualTo(Outcome.DONE);
    assertThat(node.record().owner().instanceId()).isEqualTo("i-2");
    assertThat(node.record().token()).isEqualTo(claim.token());
  }

  private Report check() {
    return node.engine.run(RecoveryPlans.checkTakeover(node.server, claim, floor));
  }
}
