package io.ec2cluster.internal.agent.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.primary.failover.Eventually;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.primary.failover.MadeUpHeartbeats;
import io.ec2cluster.internal.primary.failover.Standings;
import io.ec2cluster.internal.primary.failover.TableHeartbeatStore;
import io.ec2cluster.internal.primary.failover.TakeoverPriority;
import io.ec2cluster.internal.primary.failover.WriteFence;
import io.ec2cluster.internal.primary.failover.WriteLeases;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a primary knows of its candidates, and what a candidate asks before it takes over. */
class PeerAgentsTest {
  private static final Heartbeat LEASE = MadeUpHeartbeats.of("i-2", 0, "i-1", "i-3");
  private static final Heartbeat TWO_ANSWERS = MadeUpHeartbeats.of("i-2", 2, "i-1", "i-3");
  private static final Set<String> REPLICAS = Set.of("i-2", "i-3");

  private final NodeInMemory node;
  private final PeerAgents peers;

  PeerAgentsTest(@TempDir Path folder) throws IOException {
    node = new NodeInMemory(folder);
    peers =
        new PeerAgents(
            node.engine,
            node.samples,
            node.members,
            node.promotion,
            node.commits(),
            new WatchdogSupervisor(node.engine, node.writeLease, node.log),
            new RecentHeartbeats(
                TableHeartbeatStore.of(node.engine.context()), node.samples, node.time, () -> {}),
            node.log);
  }

  @AfterEach
  void close() throws IOException {
    node.close();
  }

  @Test
  void aReplicaWithTooLittleDataStaysOut() {
    node.initAsReplica();

    assertThat(turn(MadeUpHeartbeats.withFloor(LEASE, 101))).isEqualTo(TakeoverPriority.NEVER);
    assertThat(peers.comparison().own()).isEmpty();

    assertThat(turn(MadeUpHeartbeats.withFloor(LEASE, 100))).isEqualTo(TakeoverPriority.FIRST);
    assertThat(peers.comparison().own()).contains(Standings.at(100));
  }

  @Test
  void theOldPrimaryIsAskedAgainBeforeEachTakeover() {
    node.initAsReplica();
    assertThat(turn(LEASE)).isEqualTo(TakeoverPriority.FIRST);

    node.server.others.put("i-2", Standings.primaryAt(100));

    assertThat(turn(LEASE)).isEqualTo(TakeoverPriority.NEVER);
  }

  @Test
  void theOtherCandidatesAreAskedForTheirData() {
    node.initAsReplica();
    node.server.others.put("i-1", Standings.replicaAt(101));
    assertThat(turn(TWO_ANSWERS)).isEqualTo(TakeoverPriority.NEVER);

    node.server.others.put("i-3", Standings.replicaAt(100));
    assertThat(turn(TWO_ANSWERS)).isEqualTo(TakeoverPriority.FIRST);

    node.server.others.put("i-3", Standings.replicaAt(101));
    assertThat(turn(TWO_ANSWERS)).isEqualTo(TakeoverPriority.NEVER);
  }

  @Test
  void aQuestionThatFailsCountsAsUnanswered() {
    node.initAsReplica();
    node.server.others.put("i-1", Standings.replicaAt(100));
    node.server.others.put("i-3", Standings.replicaAt(100));
    node.server.beforeAnotherAnswers =
        () -> {
          throw new EnvironmentException("the password file cannot be read");
        };

    assertThat(turn(LEASE)).isEqualTo(TakeoverPriority.FIRST);
    assertThat(turn(TWO_ANSWERS)).isEqualTo(TakeoverPriority.NEVER);
  }

  @Test
  void theCandidatesAndThePoolAreThoseOfTheLatestLease() {
    node.initAsReplica();
    assertThat(turn(LEASE)).isEqualTo(TakeoverPriority.FIRST);
    assertThat(peers.comparison().pool()).isPresent();

    assertThat(turn(LEASE.renewed(Set.of("i-1"), "later"))).isEqualTo(TakeoverPriority.FIRST);

    assertThat(peers.comparison().candidates()).containsOnly("i-1");
  }

  @Test
  void duringItsPromotionASuccessorKeepsTheCandidatesOfItsPredecessor() {
    node.initAsReplica();
    assertThat(turn(LEASE)).isEqualTo(TakeoverPriority.FIRST);

    node.promotion.order(node.claim(), false);

    assertThat(peers.fit()).containsOnly("i-1", "i-3");
    assertThat(peers.attending(peers.fit())).containsOnly("i-1", "i-3");
  }

  @Test
  void onlyReplicasThatThePrimaryShowsCaughtUpAreCandidates() {
    lead();
    node.server.followers = List.of("i-2");

    node.sample();

    assertThat(peers.fit()).containsOnly("i-2");
    assertThat(peers.areCaughtUp(Set.of("i-2"))).isTrue();
    assertThat(peers.areCaughtUp(REPLICAS)).isFalse();
    assertThat(peers.minimumPosition()).contains(Standings.at(100));
    assertThat(peers.addresses()).containsEntry("i-2", "127.0.0.1:5432");
  }

  @Test
  void outsideATermNobodyIsFitOrCaughtUp() {
    lead();

    node.endTerm();

    assertThat(peers.fit()).isEmpty();
    assertThat(peers.areCaughtUp(REPLICAS)).isFalse();
  }

  @Test
  void nobodyMayTakeOverFromAServerThatCannotBeKilled() {
    node.server.kill = List.of();
    lead();
    assertThat(peers.fit()).isEmpty();

    node.server.kill = List.of("true");

    assertThat(peers.fit()).isEqualTo(REPLICAS);
    WriteLeases.awaitWatchdog(node.writeLease);
  }

  @Test
  void nobodyMayTakeOverIfTheWatchdogDoesNotStart() {
    node.server.kill = List.of("true", "no argument may hold \0");

    lead();

    assertThat(peers.fit()).isEmpty();
  }

  @Test
  void nobodyMayTakeOverWhileTheWriteLeaseIsNotEnforced() {
    lead();

    node.writeLease.revoke();
    WriteFence.lift(node.writeLease, WriteFence.Reason.HANDED_OVER);

    assertThat(peers.fit()).isEmpty();
  }

  @Test
  void aCandidateAttendsForFailoverAfterOnceItsOwnAgentHasSaidSo() {
    lead();
    assertThat(peers.fit()).isEqualTo(REPLICAS);
    Eventually.holds(() -> !peers.attending(REPLICAS).isEmpty());
    assertThat(peers.attending(REPLICAS)).containsOnly("i-2");

    node.agentStatus = 503;
    node.pass(10);
    assertThat(peers.attending(REPLICAS)).containsOnly("i-2");

    node.pass(1);
    assertThat(peers.attending(REPLICAS)).isEmpty();
  }

  @Test
  void aRestoreVoidsTheEarlierAnswers() {
    lead();
    assertThat(peers.fit()).isEqualTo(REPLICAS);
    Eventually.holds(() -> peers.attending(Set.of("i-2")).contains("i-2"));
    node.agentStatus = 503;
    assertThat(peers.attending(Set.of("i-2"))).containsOnly("i-2");

    // An answer to an earlier question may still be on its way. No time passes meanwhile.
    Eventually.holds(() -> {
      node.readRestore();
      return peers.attending(Set.of("i-2")).isEmpty();
    });
  }

  @Test
  void onlyAYesOfTheAgentThatWasMeantIsAPromise() {
    lead();
    assertThat(peers.promising(Set.of("i-2")).contains("i-2"))
        .as("its place is not known")
        .isFalse();
    assertThat(peers.fit()).isEqualTo(REPLICAS);
    Eventually.holds(() -> peers.promising(Set.of("i-2")).contains("i-2"));

    assertThat(peers.promising(Set.of("i-3")).contains("i-3")).isFalse();
    node.agentStatus = 503;
    assertThat(peers.promising(Set.of("i-2")).contains("i-2")).isFalse();
  }

  @Test
  void theAnswerOfTheOldPrimaryIsWaitedFor() {
    Thread asking = Thread.currentThread();
    node.initAsReplica();
    node.server.others.put("i-2", Standings.primaryAt(100));
    node.server.beforeAnotherAnswers =
        () -> Eventually.holds(() -> asking.getState() == Thread.State.TIMED_WAITING);

    assertThat(turn(MadeUpHeartbeats.of("i-2", 0, "i-1"))).isEqualTo(TakeoverPriority.NEVER);
  }

  private void lead() {
    node.initAsPrimary();
    node.beginTerm();
    node.sample();
  }

  private TakeoverPriority turn(Heartbeat heartbeat) {
    return peers.turn(heartbeat, node.record());
  }
}
