package io.ec2cluster.internal.primary.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.primary.failover.CommitQuorum.CandidateSet;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Heartbeats say who has the commits, also while nobody may take over. */
class DeferredReplicasTest {
  private static final Set<String> REPLICAS = Set.of("i-2", "i-3");
  private static final CandidateSet BOTH = new CandidateSet(REPLICAS, 2);

  private final ScriptedNode node = new ScriptedNode();

  DeferredReplicasTest() {
    node.replicas = 1;
    node.fit = REPLICAS;
    node.runFor(5);
    node.awaited.clear();
  }

  @Test
  void anAgentThatEndsDefersTheReplicasThatCommitsWaitFor() {
    assertThat(node.protocol().onAgentExit()).isTrue();

    assertDeferred();
    assertThat(node.heartbeat.hasLastCommitAmong(REPLICAS)).isTrue();
    assertThat(node.heartbeat.hasLastCommitAmong(Set.of("i-2", "i-4"))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theNextAgentKeepsThemUntilItHasAskedTheReplicas(boolean endsInOrder) {
    if (endsInOrder) {
      assertThat(node.protocol().onAgentExit()).isTrue();
    }
    node.waiving = REPLICAS;
    long token = node.heartbeat.token();

    restartAgent();
    node.runFor(2);
    List<CandidateSet> stored = new ArrayList<>();
    node.beforeLeaseWrite = () -> stored.add(node.heartbeat.synchronous());
    node.runFor(4);

    assertThat(node.heartbeat.token()).isGreaterThan(token);
    assertThat(stored).containsOnly(BOTH);
    assertDeferred();
  }

  @Test
  void theNextAgentKnowsNothingAfterAnOperationByHand() {
    assertThat(node.protocol().onAgentExit()).isTrue();
    node.record = node.record.rewritten("by-hand", OptionalLong.empty());

    restartAgent();
    node.runFor(4);

    assertThat(node.heartbeat.synchronous()).isEqualTo(CandidateSet.NOBODY);
  }

  @Test
  void theNextAgentKnowsNothingIfCommitsHaveGoneOnAloneWithoutTheTable() {
    node.waiving = REPLICAS;
    node.caughtUp = false;
    node.cutOff();
    node.runFor(2);
    node.fit = Set.of();
    node.runFor(2);
    assertThat(node.awaited).containsExactly(Set.of());
    node.leaseFault = ScriptedNode.Fault.NONE;
    node.recordFault = ScriptedNode.Fault.NONE;

    restartAgent();
    node.runFor(4);

    assertThat(node.heartbeat.synchronous()).isEqualTo(CandidateSet.NOBODY);
  }

  @Test
  void aStoppedServersReplicasStayDeferred() {
    node.stopped = true;
    node.fit = Set.of();

    node.runFor(30);

    assertDeferred();
  }

  @Test
  void replicasWithoutAgentsAreDeferred() {
    node.withoutAgent = REPLICAS;

    node.runFor(5);

    assertDeferred();
  }

  @Test
  void commitsDoNotGoOnAloneWhileAnUnconfirmedHeartbeatMayDefer() {
    node.waiving = REPLICAS;
    node.leaseFault = ScriptedNode.Fault.ANSWER_LOST;
    assertThat(node.protocol().onAgentExit()).isTrue();
    node.cutOff();

    node.restartAgent();
    node.fit = Set.of();
    node.runFor(60);

    assertDeferred();
  }

  private void restartAgent() {
    node.restartAgent();
    node.fit = Set.of();
    node.knowsReplicas = false;
  }

  private void assertDeferred() {
    assertThat(node.heartbeat.candidates()).isEmpty();
    assertThat(node.heartbeat.deferred()).isEqualTo(BOTH);
    assertThat(node.hasEndlessLease()).isTrue();
    assertThat(node.awaited).isEmpty();
  }
}
