package io.ec2cluster.internal.primary.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.internal.primary.failover.CommitQuorum.CandidateSet;
import io.ec2cluster.role.OwnerLife;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PausedFailoverTest {
  private static final Optional<Instant> FOR_A_MINUTE = Optional.of(Instant.EPOCH.plusSeconds(60));

  @ParameterizedTest
  @CsvSource({"DEAD,0,true", "STOPPED,0,false", "STOPPED,1,true", "NOT_PROVEN,1,false"})
  void afterThePauseAReplicaTakesOverOnlyWithProof(OwnerLife life, int answers, boolean takesOver) {
    ScriptedNode node = deferred(answers, "i-1");
    node.life = life;

    node.runFor(59);
    assertThat(node.acceptsWrites()).isFalse();

    node.runFor(15);
    assertThat(node.acceptsWrites()).isEqualTo(takesOver);
  }

  @Test
  void aReplicaThatWasNotFitStaysOut() {
    ScriptedNode node = deferred(0, "i-3");
    node.life = OwnerLife.DEAD;

    node.runFor(90);

    assertThat(node.heartbeat.holder()).contains("i-2");
  }

  @Test
  void aPrimaryDefersItsCandidatesUntilItsAgentEnds() {
    ScriptedNode node = ScriptedNode.primary("i-2");
    node.heartbeat = node.heartbeat.paused(FOR_A_MINUTE, "paused");
    node.fit = Set.of("i-3");

    node.runFor(2);
    assertThat(node.heartbeat.deferred().candidates()).containsOnly("i-3");
    assertThat(node.hasEndlessLease()).isTrue();

    assertThat(node.protocol().onAgentExit()).isTrue();
    assertThat(node.heartbeat.deferred().candidates()).isEmpty();
  }

  @Test
  void commitsKeepWaitingForDeferredCandidatesWhileTheTableIsDown() {
    ScriptedNode node = ScriptedNode.primary("i-2");
    node.replicas = 1;
    node.heartbeat = node.heartbeat.paused(Optional.of(Instant.MAX), "paused");
    node.runFor(5);

    node.cutOff();
    node.fit = Set.of();
    node.runFor(60);

    assertThat(node.awaited).containsOnly(Set.of("i-2"));
  }

  @Test
  void deferredCandidatesAreStoredWithTheirPlaces() {
    Heartbeat heartbeat = deferred(1, "i-1").heartbeat.paused(Optional.empty(), "resumed");

    Heartbeat read = Heartbeat.of(heartbeat.stored(RecordKey.of("failover", "maindb")));

    assertThat(read.deferred()).isEqualTo(new CandidateSet(Set.of("i-1"), 1));
    assertThat(read.abandoned("free").addresses()).containsOnlyKeys("i-1");
  }

  private static ScriptedNode deferred(int answers, String candidate) {
    ScriptedNode node = ScriptedNode.replica(0);
    node.heartbeat =
        node.heartbeat
            .paused(FOR_A_MINUTE, "paused")
            .deferring(
                new CandidateSet(Set.of(candidate), answers),
                Map.of(candidate, "10.0.0.1:5432"),
                "last");
    return node;
  }
}
