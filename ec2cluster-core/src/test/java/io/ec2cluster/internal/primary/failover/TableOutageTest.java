package io.ec2cluster.internal.primary.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.primary.failover.ScriptedNode.Fault;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The protocol while the table is out of reach, which also holds the role. */
class TableOutageTest {

  @Test
  void promisesLastHalfAMinuteAndThenWaiversTakeTheirPlace() {
    ScriptedNode node = cutOffPrimary(false, "i-2", "i-3");
    int writes = node.recordWrites;
    node.runFor(29);
    assertThat(node.left()).isPresent();
    node.runFor(2);
    assertThat(node.hasEndlessLease()).isTrue();
    node.promising = Set.of();
    node.waiving = Set.of();
    node.runFor(3 * 3600);
    assertThat(node.hasEndlessLease()).isTrue();
    assertThat(node.recordWrites).isEqualTo(writes);

    node.leaseFault = Fault.NONE;
    node.runFor(2);
    assertThat(node.heartbeat.candidates()).containsOnly("i-2", "i-3");
    assertThat(node.left()).isPresent();
  }

  @Test
  void aCandidateThatCannotWaiveGoesOnPromising() {
    ScriptedNode node = cutOffPrimary(false, "i-2", "i-3");
    node.waiving = Set.of("i-2");
    node.runFor(60);
    assertThat(node.left()).isPresent();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void oneCandidateMayBeLostOnlyIfEachNodeHasItsOwnZone(boolean ownZones) {
    ScriptedNode node = cutOffPrimary(ownZones, "i-2");
    node.caughtUp = false;
    node.runFor(10);
    assertThat(node.acceptsWrites()).isEqualTo(ownZones);
  }

  @Test
  void anAnswerAfterTheEndOfTheWriteLeaseDoesNotCount() {
    ScriptedNode node = cutOffPrimary(true, "i-2");
    node.caughtUp = false;
    node.whileAsking = () -> node.pass(5);
    node.round();
    assertThat(node.acceptsWrites()).isFalse();
  }

  @Test
  void anAgentThatEndsGetsWaiversAtOnce() {
    ScriptedNode node = cutOffPrimary(false, "i-2", "i-3");
    assertThat(node.protocol().onAgentExit()).isTrue();
    assertThat(node.hasEndlessLease()).isTrue();
  }

  @Test
  void commitsStopWaitingForALostReplicaOnceNobodyCanTakeOver() {
    ScriptedNode node = cutOffPrimary(false, "i-2", "i-3");
    node.replicas = 1;
    node.fit = Set.of("i-2");
    node.runFor(29);
    assertThat(node.awaited).isEmpty();
    node.runFor(3);
    assertThat(node.awaited).containsExactly(Set.of("i-2"));
  }

  @Test
  void aWaiverEndsWithTheSecondHeartbeatAfterIt() {
    ScriptedNode node = ScriptedNode.replica(0, "i-1");
    assertThat(node.protocol().waive(Waiver.after(node.heartbeat))).isTrue();
    node.heartbeat = node.heartbeat.renewed(Set.of("i-1"), "unanswered");
    node.restartAgent();
    node.runFor(60);
    assertThat(node.acceptsWrites()).isFalse();
    node.heartbeat = node.heartbeat.renewed(Set.of("i-1"), "later");
    node.runFor(11);
    assertThat(node.acceptsWrites()).isTrue();
    assertThat(node.protocol().waive(Waiver.after(node.heartbeat))).as("as the primary").isFalse();
  }

  @Test
  void aPromiseBetweenTheQuestionAndTheWriteVoidsTheSecond() {
    ScriptedNode node = ScriptedNode.replica(0, "i-1", "i-3");
    node.heartbeat = node.heartbeat.seconded(true);
    node.seconding = Set.of("i-3");
    node.whileAsking =
        () -> {
          assertThat(node.protocol().promise(ScriptedNode.AFTER)).isTrue();
          node.pass(11);
        };
    node.runFor(15);
    assertThat(node.record.isOwnedBy("i-2")).isTrue();
    node.whileAsking = () -> {};
    node.runFor(1);
    assertThat(node.acceptsWrites()).isTrue();
  }

  @Test
  void aRestartedAgentSecondsNothingForAWhile() {
    ScriptedNode node = ScriptedNode.replica(0, "i-1", "i-3");
    node.pass(9);
    assertThat(node.protocol().approvesTakeover(node.heartbeat)).isFalse();
    node.pass(1);
    assertThat(node.protocol().approvesTakeover(node.heartbeat)).isTrue();
  }

  @Test
  void aSynchronousReplicaSecondsOnlyOnceItsStreamHasEnded() {
    ScriptedNode node = ScriptedNode.replica(2, "i-1", "i-3");
    node.heartbeat = node.heartbeat.seconded(true);
    node.streamEnds = false;
    node.runFor(12);
    assertThat(node.protocol().approvesTakeover(node.heartbeat)).isFalse();

    node.streamEnds = true;
    node.cutOff();
    node.runFor(1);
    assertThat(node.protocol().approvesTakeover(node.heartbeat)).isTrue();
  }

  @Test
  void whatASeconderHasReceivedUntilItsAnswerCounts() {
    ScriptedNode node = ScriptedNode.replica(2, "i-1", "i-3");
    node.heartbeat = node.heartbeat.seconded(true);
    node.seconding = Set.of("i-3");
    node.whileAsking = () -> node.priority = TakeoverPriority.NEVER;
    node.runFor(15);
    assertThat(node.acceptsWrites()).isFalse();

    node.whileAsking = () -> {};
    node.priority = TakeoverPriority.FIRST;
    node.runFor(10);
    assertThat(node.acceptsWrites()).isTrue();
  }

  @Test
  void theNextAgentGetsTheWaiversIfOneCrashes() {
    ScriptedNode node = cutOffPrimary(false, "i-2", "i-3");
    node.pass(3);
    node.restartAgent();

    node.runFor(60);
    assertThat(node.hasEndlessLease()).isTrue();

    node.leaseFault = Fault.NONE;
    node.recordFault = Fault.NONE;
    node.runFor(2);
    assertThat(node.left()).as("armed again").isPresent();
  }

  @Test
  void theNextAgentAlsoAsksWhomAnUnansweredHeartbeatHasNamed() {
    ScriptedNode node = cutOffPrimary(false, "i-2", "i-3");
    node.fit = Set.of("i-2", "i-3", "i-4");
    node.round();
    node.restartAgent();

    node.runFor(10);

    assertThat(node.acceptsWrites()).isFalse();
  }

  @Test
  void theNextAgentKeepsTheWaiversAndTheListOfSynchronousReplicas() {
    ScriptedNode node = cutOffPrimary(false, "i-2", "i-3");
    node.runFor(31);
    node.promising = Set.of();
    node.waiving = Set.of();
    node.restartAgent();
    node.replicas = 1;
    node.fit = Set.of("i-2");

    node.runFor(60);

    assertThat(node.hasEndlessLease()).isTrue();
    assertThat(node.awaited).containsExactly(Set.of("i-2"));
  }

  private static ScriptedNode cutOffPrimary(boolean ownZones, String... answering) {
    ScriptedNode node = ScriptedNode.primary("i-2", "i-3");
    node.ownZones = ownZones;
    node.round();
    node.cutOff();
    node.promising = Set.of(answering);
    node.waiving = Set.of(answering);
    return node;
  }
}
