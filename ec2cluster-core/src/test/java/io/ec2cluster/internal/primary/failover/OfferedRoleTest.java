package io.ec2cluster.internal.primary.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.internal.store.record.Handover;
import io.ec2cluster.internal.store.record.StoredRecords;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** How node i-1 takes the role that i-2 offers. */
class OfferedRoleTest {
  private final ScriptedNode node = ScriptedNode.replica(0, "i-1", "i-3");

  @Test
  void itsFirstWriteNamesTheOthersAndTheFinalPosition() {
    assertThat(take("i-1", OptionalLong.of(1))).isTrue();
    assertThat(node.heartbeat.candidates()).containsOnly("i-2", "i-3");
    assertThat(node.heartbeat.addresses()).containsKeys("i-2", "i-3");
    assertThat(node.heartbeat.minimumPosition()).contains(Standings.at(70));
    assertThat(node.record.token()).hasValue(2);
    assertThat(node.left()).isPresent();
    Heartbeat seconded = node.heartbeat.seconded(true);
    assertThat(Heartbeat.of(seconded.stored(RecordKey.of("failover")))).isEqualTo(seconded);
  }

  @Test
  void withSynchronousCommitsTheRunningReplicaIsEnoughIfItHasTheFinalPosition() {
    node.replicas = 1;
    assertThat(take("i-1", OptionalLong.of(1))).isTrue();
    assertThat(node.heartbeat.candidates()).containsOnly("i-3");
    assertThat(node.heartbeat.quorum()).isOne();
    assertThat(Turns.objection(node.heartbeat, "i-3", Standings.replicaAt(69), "i-0", Map.of()))
        .isPresent();
    assertThat(Turns.objection(node.heartbeat, "i-3", Standings.replicaAt(70), "i-0", Map.of()))
        .isEmpty();
  }

  @Test
  void theOldPrimaryIsACandidateOnlyAtItsFinalPosition() {
    assertThat(take("i-1", OptionalLong.of(1))).isTrue();
    assertThat(Turns.objection(node.heartbeat, Standings.primaryAt(70))).isEmpty();
    assertThat(Turns.objection(node.heartbeat, Standings.primaryAt(71))).isPresent();
  }

  @Test
  void anOfferOfAnEarlierGrantProvesNothingAboutThisOne() {
    node.heartbeat = node.heartbeat.granted("i-2", ScriptedNode.AFTER, Instant.EPOCH, "taken-back");
    assertLeftAlone("i-1", OptionalLong.of(1));
  }

  @Test
  void anOfferToAnotherNodeOrWithoutATokenIsLeftAlone() {
    assertLeftAlone("i-3", OptionalLong.of(1));
    assertLeftAlone("i-1", OptionalLong.empty());
  }

  @Test
  void aPauseIsNotEnded() {
    node.heartbeat = node.heartbeat.paused(Optional.of(Instant.EPOCH.plusSeconds(60)), "paused");
    assertLeftAlone("i-1", OptionalLong.of(1));
  }

  private void assertLeftAlone(String candidate, OptionalLong token) {
    Heartbeat before = node.heartbeat;
    assertThat(take(candidate, token)).isFalse();
    assertThat(node.heartbeat).isEqualTo(before);
  }

  private boolean take(String candidate, OptionalLong token) {
    Handover offer = new Handover(Standings.at(70).recorded(), candidate, Instant.EPOCH);
    node.record = StoredRecords.offered(node.record, offer, token);
    return node.protocol().takeOffer(node.record);
  }
}
