package io.ec2cluster.etcd.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.etcd.SilentGroup;
import io.ec2cluster.etcd.SimCluster;
import io.ec2cluster.etcd.SimNode;
import io.ec2cluster.etcd.SimWorld;
import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.etcd.internal.group.Group;
import io.ec2cluster.etcd.internal.group.GroupMember;
import io.ec2cluster.etcd.internal.group.GroupView;
import io.ec2cluster.etcd.internal.group.StaticGroup;
import io.ec2cluster.etcd.internal.node.GracefulLeave.Result;
import io.ec2cluster.etcd.internal.settings.EtcdSettings.OnStop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Departures from a simulated cluster in which nothing fails unless the test says so. */
class GracefulLeaveTest {
  private final List<String> messages = new ArrayList<>();

  /** A formed cluster, of which everybody serves. */
  private static SimWorld formed(int size) throws InterruptedException {
    SimWorld world = new SimWorld(1, size);
    world.faulty = false;
    for (int i = 0; i < size; i++) {
      world.addNode(Optional.empty());
    }
    settle(world);
    return world;
  }

  private static void settle(SimWorld world) throws InterruptedException {
    for (int round = 0; round < 100 && !world.unsettled().isEmpty(); round++) {
      world.time.advance(Duration.ofSeconds(3));
      for (SimNode node : world.nodes) {
        world.round(node);
      }
    }
    assertThat(world.unsettled()).isEmpty();
  }

  private static SimCluster cluster(SimWorld world) {
    return world.cluster(world.record.orElseThrow().cluster());
  }

  private static SimNode leader(SimWorld world) {
    EtcdId first =
        cluster(world)
            .chosen
            .orElseGet(() -> cluster(world).members.keySet().stream().sorted().findFirst().get());
    return world.nodes.stream()
        .filter(node -> node.disk.orElseThrow().memberId().equals(first))
        .findFirst()
        .orElseThrow();
  }

  private GracefulLeave departure(SimWorld world, SimNode node) {
    return new GracefulLeave(
        world.parts(node).withListeners(reported -> {}, messages::add), messages::add);
  }

  @Test
  void leaderHandsOverAndIsThenRemoved() throws InterruptedException {
    SimWorld world = formed(3);
    SimNode leader = leader(world);

    assertThat(departure(world, leader).attempt()).isEqualTo(Result.LEFT);

    assertThat(messages).hasSize(2);
    assertThat(messages.get(0)).startsWith("moving the leadership to i-");
    assertThat(messages.get(1)).startsWith("leaving cluster");
    assertThat(cluster(world).members).hasSize(2);
    assertThat(cluster(world).findByPeerUrl(leader.self.peerUrl())).isEmpty();
  }

  @Test
  void handOverAloneKeepsTheMember() throws InterruptedException {
    SimWorld world = formed(3);
    SimNode leader = leader(world);

    departure(world, leader).handOver();

    assertThat(leader(world)).isNotSameAs(leader);
    assertThat(cluster(world).members).hasSize(3);
  }

  @Test
  void followerDoesNotTransferLeadership() throws InterruptedException {
    SimWorld world = formed(3);
    SimNode leader = leader(world);
    SimNode other = world.nodes.get(leader == world.nodes.get(0) ? 1 : 0);

    departure(world, other).handOver();

    assertThat(messages).isEmpty();
    assertThat(leader(world)).isSameAs(leader);
  }

  @Test
  void handOverWhoseAnswerIsLostIsSettledByAskingWhoLeads() throws InterruptedException {
    SimWorld world = formed(3);
    SimNode leader = leader(world);
    world.loseAnswerTo = Optional.of("moveLeader");

    departure(world, leader).handOver();

    assertThat(leader(world)).isNotSameAs(leader);
    assertThat(messages.stream().filter(message -> message.startsWith("moving"))).hasSize(1);
  }

  @Test
  void removalWhoseAnswerIsLostIsFoundNextTime() throws InterruptedException {
    SimWorld world = formed(3);
    SimNode node = world.nodes.get(1);
    world.loseAnswerTo = Optional.of("remove");

    assertThat(departure(world, node).leaveWithin(Duration.ofSeconds(10))).isEqualTo(Result.LEFT);

    assertThat(messages.stream().filter(message -> message.startsWith("leaving cluster")))
        .hasSize(1);
    assertThat(cluster(world).members).hasSize(2);
  }

  /** Its own etcd has ended by then, and the group is not there: it knows the others. */
  @Test
  void removalIsConfirmedByTheOthersAlsoWithoutTheGroup() throws InterruptedException {
    SimWorld world = formed(3);
    SimNode node = world.nodes.get(1);
    Node parts = world.parts(node);
    Group unread =
        SilentGroup.of(
            node.self,
            () -> {
              throw new EnvironmentException("no answer");
            });
    Node alone =
        new Node(
            unread,
            parts.foundingStore(),
            parts.membershipLock(),
            parts.data(),
            parts.server(),
            parts.access(),
            parts.time(),
            parts.tokens(),
            parts.history(),
            parts.records(),
            messages::add);
    world.loseAnswerTo = Optional.of("remove");

    assertThat(new GracefulLeave(alone, messages::add).leaveWithin(Duration.ofSeconds(10)))
        .isEqualTo(Result.LEFT);
  }

  @Test
  void lastOneStaysAndSaysSo() throws InterruptedException {
    SimWorld world = formed(1);

    assertThat(departure(world, world.nodes.get(0)).leaveWithin(Duration.ofMinutes(1)))
        .isEqualTo(Result.LAST);

    assertThat(messages)
        .containsExactly(
            "not leaving: this is the last member that votes, and holds the only data");
  }

  @Test
  void twoLeaveAndTheThirdStays() throws InterruptedException {
    SimWorld world = formed(3);

    assertThat(departure(world, world.nodes.get(0)).attempt()).isEqualTo(Result.LEFT);
    assertThat(departure(world, world.nodes.get(1)).attempt()).isEqualTo(Result.LEFT);
    assertThat(departure(world, world.nodes.get(2)).attempt()).isEqualTo(Result.LAST);

    assertThat(world.hasQuorum(cluster(world))).isTrue();
  }

  @Test
  void leaveThatWouldCostTheQuorumWaitsUntilTheTimeout() throws InterruptedException {
    SimWorld world = formed(3);
    SimNode node = world.nodes.get(1);
    world.nodes.get(2).off = true;

    assertThat(departure(world, node).leaveWithin(Duration.ofSeconds(10)))
        .isEqualTo(Result.NOT_YET);
    assertThat(messages).anyMatch(message -> message.contains("would be no quorum"));
    assertThat(cluster(world).members).hasSize(3);
    world.nodes.get(2).off = false;
    assertThat(departure(world, node).attempt()).isEqualTo(Result.LEFT);
  }

  @Test
  void beforeTheClusterIsFormedThereIsNothingToLeave() throws InterruptedException {
    SimWorld world = new SimWorld(1, 3);
    world.faulty = false;

    assertThat(departure(world, world.addNode(Optional.empty())).attempt()).isEqualTo(Result.LEFT);
  }

  @Test
  void heldNodeStaysInItsHookUntilItHasLeft() throws InterruptedException {
    SimWorld world = formed(2);
    SimNode node = world.nodes.get(0);
    node.leaving = true;
    world.nodes.get(1).off = true;

    world.round(node);
    assertThat(node.terminated).isFalse();
    assertThat(world.history).doesNotContain("leave");
    world.nodes.get(1).off = false;
    world.round(node);

    assertThat(node.terminated).isTrue();
    assertThat(cluster(world).members).hasSize(1);
    assertThat(world.history).containsOnlyOnce("leave");
  }

  @Test
  void clusterWithoutARecordIsListedAsAdoptedOnce() throws InterruptedException {
    SimWorld world = formed(3);
    world.record = Optional.empty();

    for (SimNode node : world.nodes) {
      world.round(node);
    }

    assertThat(world.history).containsOnlyOnce("adopt cluster");
  }

  @Test
  void lastOneIsHeldUntilANewcomerHasItsData() throws InterruptedException {
    SimWorld world = formed(1);
    SimNode node = world.nodes.get(0);
    node.leaving = true;
    world.round(node);
    assertThat(node.terminated).isFalse();

    SimNode newcomer = world.addNode(Optional.empty());
    settle(world);

    assertThat(node.terminated).isTrue();
    assertThat(cluster(world).findByPeerUrl(newcomer.self.peerUrl())).isPresent();
  }

  @Test
  void onStopAsksTheGroupOnlyWhereItDependsOnIt() throws InterruptedException {
    GroupMember self = new GroupMember("i-1", "http://10.0.0.1:2380", "http://10.0.0.1:2379");
    Group stays = new StaticGroup(self, new GroupView(List.of(self), 1));
    Group leaves = SilentGroup.of(self, () -> true);
    Group silent =
        SilentGroup.of(
            self,
            () -> {
              throw new EnvironmentException("no answer");
            });

    assertThat(OnStop.STAY.leaves(leaves, messages::add)).isFalse();
    assertThat(OnStop.LEAVE.leaves(stays, messages::add)).isTrue();
    assertThat(OnStop.LEAVE.leaves(silent, messages::add)).isTrue();
    assertThat(OnStop.LEAVE_IF_TERMINATING.leaves(stays, messages::add)).isFalse();
    assertThat(OnStop.LEAVE_IF_TERMINATING.leaves(leaves, messages::add)).isTrue();
    assertThat(messages).isEmpty();
    assertThat(OnStop.LEAVE_IF_TERMINATING.leaves(silent, messages::add)).isFalse();
    assertThat(messages).singleElement().asString().contains("so it stays a member: no answer");
  }
}
