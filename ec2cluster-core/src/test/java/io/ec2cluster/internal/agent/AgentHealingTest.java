package io.ec2cluster.internal.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.coordination.Lease;
import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.internal.plan.NodeLock;
import io.ec2cluster.internal.primary.failover.TableHeartbeatStore;
import io.ec2cluster.role.LeaveOptions;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.OperationContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The agent of i-1 brings its server back, over a real record and with the real plans. */
@Timeout(60)
class AgentHealingTest {
  private final TwoNodes nodes;

  AgentHealingTest(@TempDir Path folder) {
    this.nodes = new TwoNodes(folder, FailoverPolicy.AUTOMATIC);
  }

  @Test
  void aCrashedPrimaryIsStartedAgain() {
    watch();

    nodes.first.crash();
    watch();

    assertThat(nodes.first.running).contains(Role.PRIMARY);
    assertThat(nodes.samples().counters().restarts).hasValue(1);
  }

  @Test
  void aCrashedReplicaIsStartedThoughTheZoneIsOutOfReach() {
    becomeReplica();
    nodes.broken = true;

    nodes.first.crash();
    watch();

    assertThat(nodes.first.steps).containsExactly("start");
    assertThat(nodes.first.running).contains(Role.REPLICA);
  }

  @Test
  void aCommandGoesFirstAndANodeThatHasLeftStaysOut() {
    becomeReplica();
    nodes.first.crash();
    NodeLock command = nodes.lock("leave");
    try (command) {
      watch();
    }

    nodes.run(1, "leave", new LeaveOptions(false, false, false, Optional.empty()));
    watch();

    assertThat(nodes.first.running).isEmpty();
    assertThat(nodes.messages).noneMatch(message -> message.contains("not done"));
  }

  @Test
  void aFormerPrimaryWhoseDataDoesNotFitIsCopiedAndStatusSaysWhatIsInTheWay() {
    watch();
    nodes.first.rejoinsInPlace = false;
    nodes.first.crash();
    nodes.promoteSecond();

    while (nodes.messages.stream()
        .noneMatch(message -> message.contains("its data does not fit"))) {
      nodes.watchOnce();
      nodes.time.advance(Duration.ofMillis(500));
    }

    assertThat(nodes.status())
        .contains("the agent cannot bring back the server on this node: its data does not fit");
    watch();
    assertThat(nodes.first.steps).containsOnlyOnce("copy");
    assertThat(nodes.first.running).contains(Role.REPLICA);
    nodes.first.running = Optional.empty();
    assertThat(nodes.status()).doesNotContain("the agent cannot");
  }

  @Test
  void aRefusalCountsAlsoIfItCannotBeNoted() throws IOException {
    watch();
    Path note = NodeFile.OBSTACLE.of(nodes.context()).path();
    // Like a full disk, this keeps even root from writing the note's next version.
    Files.createDirectories(note.resolveSibling("." + note.getFileName() + ".new/taken"));
    nodes.first.rejoinsInPlace = false;
    nodes.first.crash();
    nodes.promoteSecond();

    watch();

    assertThat(nodes.messages)
        .anyMatch(message -> message.contains("cannot write " + note))
        .filteredOn(message -> message.contains("its data does not fit"))
        .hasSize(1);
    assertThat(nodes.first.running).contains(Role.REPLICA);
  }

  @Test
  void aReplicaThatCanNeverCatchUpIsCopiedWhenItIsItsTurn() throws InterruptedException {
    becomeReplica();
    OperationContext context = nodes.context();
    Lease another =
        context
            .coordination()
            .leases()
            .acquire(
                TableHeartbeatStore.key(context, "copy"), "i-3", Duration.ofDays(1), Duration.ZERO)
            .orElseThrow();
    nodes.first.removedLog = Optional.of("the log is gone");

    try (another) {
      watch();
      assertThat(nodes.first.steps).doesNotContain("stop", "copy");
    }
    watch();

    assertThat(nodes.first.steps).containsSubsequence("stop", "copy", "start");
  }

  @Test
  void aPromotionByHandThatDiedAfterItsServerWasPromotedIsFinished() {
    becomeReplica();
    nodes.first.promotes = false;
    nodes.promoteInVain(1);
    nodes.first.promotes = true;
    nodes.first.running = Optional.of(Role.PRIMARY);
    nodes.second.running = Optional.empty();
    nodes.first.holds(Role.PRIMARY);

    watch();
    watch();

    assertThat(nodes.samples().isPublished()).isTrue();
  }

  private void becomeReplica() {
    nodes.swapRoles();
    watch();
    nodes.first.steps.clear();
  }

  private void watch() {
    nodes.watchFor30Seconds();
  }
}
