package io.ec2cluster.internal.agent.failover;

import static io.ec2cluster.internal.agent.rules.MadeUpRecords.claimedBy;
import static io.ec2cluster.internal.agent.rules.MadeUpRecords.invitedBy;
import static io.ec2cluster.internal.agent.rules.MadeUpRecords.publishedBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Failover replaces only the role record that it has seen, and not during an operation by hand. */
class RoleRecordClientTest {
  private final AtomicInteger rewritten = new AtomicInteger();
  private final NodeInMemory node;
  private final RoleRecordClient client;

  RoleRecordClientTest(@TempDir Path folder) throws IOException {
    node = new NodeInMemory(folder);
    node.initAsReplica();
    client = node.recordClient(rewritten::incrementAndGet);
  }

  @AfterEach
  void close() throws IOException {
    node.close();
  }

  @Test
  void aRecordThatHasNotChangedIsReplaced() {
    RoleRecord next = claimedBy("i-1", 2).rewritten("taken", OptionalLong.of(2));

    assertThat(client.replace(node.record(), next)).contains(next);

    assertThat(rewritten).hasValue(1);
    assertThat(client.written("taken")).isPresent();
    assertThat(client.written("armed")).isEmpty();
  }

  @Test
  void aRecordThatAnotherNodeHasWrittenSinceIsNotReplaced() {
    RoleRecord seen = client.read().orElseThrow();
    RoleRecord rival = claimedBy("i-3", 2);
    node.write(rival);

    for (int attempt = 0; attempt < 2; attempt++) {
      assertThat(client.replace(seen, seen.rewritten("late", OptionalLong.empty())))
          .contains(rival);
    }

    assertThat(rewritten).hasValue(0);
  }

  @Test
  void aFailedCallIsNoAnswer() {
    RoleRecord seen = client.read().orElseThrow();

    node.beforeTable = NodeInMemory.outage();

    assertThat(client.read()).isEmpty();
    assertThat(client.replace(seen, claimedBy("i-1", 2))).isEmpty();
    assertThat(rewritten).hasValue(0);
  }

  @Test
  void aPromotionByHandIsLeftToItsCommand() {
    RoleRecord claim = claimedBy("i-1", 2);
    node.write(claim);

    assertThat(client.read()).isEmpty();
    assertThat(client.replace(claim, claim.rewritten("early", OptionalLong.of(2)))).isEmpty();
    assertThat(node.record()).isEqualTo(claim);
    assertThat(client.isSettled(claimedBy("i-3", 2))).isTrue();
    assertThat(client.isSettled(claim.rewritten("taken", OptionalLong.of(2)))).isTrue();
  }

  @Test
  void anInvitationDelaysArmingButNotDisarming() {
    RoleRecord invited = invitedBy("i-1");
    RoleRecord disarmed = invited.rewritten("disarmed", OptionalLong.empty());
    node.write(invited);

    assertThat(client.replace(invited, invited.rewritten("early", OptionalLong.of(2)))).isEmpty();
    assertThat(client.replace(invited, disarmed)).contains(disarmed);
    assertThat(client.isTakeover(claimedBy("i-1", 2).rewritten("disarmed", OptionalLong.empty())))
        .isFalse();
  }

  @Test
  void onlyAClaimOfThisNodeIsItsTakeover() {
    assertThat(client.isTakeover(claimedBy("i-3", 2).rewritten("a", OptionalLong.of(2)))).isFalse();
    assertThat(client.isTakeover(publishedBy("i-1", 2).rewritten("a", OptionalLong.of(2))))
        .isFalse();
  }

  @Test
  void aNodeWithOtherDataGetsNoPromotion() {
    node.server.data =
        new NodeData(
            NodeData.Kind.PRESENT, Optional.of("data-2"), Optional.of(Role.REPLICA), "other data");

    assertThat(client.promotion(node.record())).isEmpty();
  }
}
