package io.ec2cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.RefusedException;
import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.etcd.internal.server.DataDirectory;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Stuck learners and kept data, with the real agent over a simulated etcd. The grace is 1 min. */
class SimulatedJoinTest {
  private final SimWorld world = new SimWorld(1, 3);

  @BeforeEach
  void found() throws InterruptedException {
    world.faulty = false;
    for (int i = 0; i < 3; i++) {
      newNode();
    }
    pass(30);
    assertThat(world.unsettled()).isEmpty();
  }

  @Test
  void nodeWhoseEtcdDoesNotStartGivesItsPlaceBackAndSaysWhy() throws InterruptedException {
    newNode().cannotStart = true;
    pass(10);
    SimNode healthy = newNode();

    pass(40);

    assertThat(votes(healthy)).isTrue();
    assertThat(said("i-4: etcd ends whenever it is started: bind: address already")).isPositive();
  }

  @Test
  void learnersThatNeverCatchUpAreDisplacedAfterTheGraceAndStandBack() throws InterruptedException {
    newNode().neverCatchesUp = true;
    newNode().neverCatchesUp = true;
    pass(10);
    SimNode healthy = newNode();

    pass(40);
    assertThat(said("which is stuck")).isZero();
    pass(140);

    assertThat(votes(healthy)).isTrue();
    assertThat(said("i-4: waiting to join: this node was removed before")).isPositive();
  }

  @Test
  void learnerWhoseNodeIsOffIsDisplaced() throws InterruptedException {
    SimNode off = newNode();
    world.round(off);
    off.off = true;
    SimNode healthy = newNode();

    pass(90);

    assertThat(votes(healthy)).isTrue();
  }

  @Test
  void learnerThatLoadsASnapshotKeepsItsPlace() throws InterruptedException {
    SimNode loading = newNode();
    loading.loadsUntil = world.time.nanos() + Duration.ofMinutes(20).toNanos();
    SimNode next = newNode();

    pass(21 * 60);

    assertThat(said("removal of")).isZero();
    assertThat(votes(loading) && votes(next)).isTrue();
  }

  @Test
  void replacementNamesTheDeadVoterOnce() throws InterruptedException {
    world.nodes.get(2).off = true;
    newNode();

    pass(20);

    assertThat(world.log.stream().filter(line -> line.contains(" i-4: ")))
        .singleElement()
        .asString()
        .contains("the voter i-3", "etcd.grace", "unhealthy cluster");
  }

  @Test
  void keptDataIsGivenUpBesideAQuorumWithoutWaitingForTheGrace() throws InterruptedException {
    Optional<DataDirectory.Identity> kept = world.nodes.get(2).disk;
    SimNode heir = replace(world.nodes.get(2));

    pass(20);

    assertThat(world.unsettled()).isEmpty();
    assertThat(heir.disk).isNotEqualTo(kept);
  }

  @Test
  void keptDataOfAMajorityIsUsedAndGetsTheNewAddresses() throws InterruptedException {
    Set<EtcdId> before = Set.copyOf(cluster().members.keySet());
    replace(world.nodes.get(1));
    replace(world.nodes.get(2));
    world.nodes.get(0).isolated = true;
    world.nodes.get(3).isolated = true;
    pass(5);
    world.nodes.forEach(node -> node.isolated = false);

    pass(20);

    assertThat(world.unsettled()).isEmpty();
    assertThat(cluster().members.keySet()).isEqualTo(before);
  }

  @Test
  void ofMembersThatHaveSwappedTheirDataOnlyOneJoinsAnew() throws InterruptedException {
    Optional<DataDirectory.Identity> last = world.nodes.get(2).disk;
    world.nodes.forEach(node -> node.process = Optional.empty());
    world.nodes.get(2).disk = world.nodes.get(1).disk;
    world.nodes.get(1).disk = world.nodes.get(0).disk;
    world.nodes.get(0).disk = last;
    world.nodes.forEach(node -> node.isolated = true);
    pass(5);
    world.nodes.forEach(node -> node.isolated = false);

    pass(120);

    assertThat(world.unsettled()).isEmpty();
    assertThat(said("removal of")).isOne();
  }

  @Test
  void copyOfARunningMemberNeverStartsUnderItsId() throws InterruptedException {
    SimNode original = world.nodes.get(0);
    EtcdId id = original.disk.orElseThrow().memberId();
    world.nodes.get(1).off = true;
    world.nodes.get(2).off = true;
    newNode().disk = original.disk;

    pass(20);
    assertThat(world.runningAs(id)).as("without a quorum").containsExactly(original);
    world.nodes.forEach(node -> node.off = false);
    pass(30);

    assertThat(world.runningAs(id)).containsExactly(original);
    assertThat(world.unsettled()).isEmpty();
  }

  @Test
  void copyThatHasStartedUnseenStopsAndLeavesTheEntryAlone() throws InterruptedException {
    SimNode original = world.nodes.get(0);
    EtcdId id = original.disk.orElseThrow().memberId();
    SimNode copy = newNode();
    copy.disk = original.disk;
    copy.isolated = true;
    pass(2);
    assertThat(world.runningAs(id)).hasSize(2);
    copy.isolated = false;

    assertThatThrownBy(() -> world.life(copy).round())
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("also runs at " + original.self.clientUrl());

    assertThat(world.runningAs(id)).containsExactly(original);
    assertThat(world.updates).isZero();
  }

  private SimNode newNode() {
    return world.addNode(Optional.empty());
  }

  private SimNode replace(SimNode old) {
    old.terminated = true;
    old.process = Optional.empty();
    SimNode heir = newNode();
    heir.disk = old.disk;
    return heir;
  }

  private void pass(int seconds) throws InterruptedException {
    for (int second = 0; second < seconds; second++) {
      world.time.advance(Duration.ofSeconds(1));
      for (SimNode node : world.nodes) {
        world.round(node);
      }
    }
  }

  private SimCluster cluster() {
    return world.cluster(world.record.orElseThrow().cluster());
  }

  private boolean votes(SimNode node) {
    return cluster().voters().stream().anyMatch(node.self::is);
  }

  private long said(String words) {
    return world.log.stream().filter(line -> line.contains(words)).count();
  }
}
