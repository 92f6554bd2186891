package io.ec2cluster.internal.agent.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.spi.Follower;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.Position;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReplicaSampleTest {
  private static final long MOST_LAG = 100;

  @Test
  void theFloorIsWhatTheSlowestOfTheCaughtUpReplicasHas() {
    ReplicaSample replicas =
        of(follower("i-2", false, 10), follower("i-3", false, 40), follower("i-4", false, 101));

    assertThat(replicas.caughtUp()).containsExactly("i-2", "i-3");
    assertThat(replicas.minimumPosition()).isEqualTo(at(960));
  }

  @Test
  void bytesAreNotSubtractedFromACountOfTransactions() {
    Optional<Position> before = Optional.of(Position.counted(0, 1000, ""));
    Optional<Position> later = Optional.of(Position.counted(0, 1001, ""));
    ReplicaSample known = ReplicaSample.NONE.next(before, List.of(follower("i-2", false, 0)), 100);

    ReplicaSample near = known.next(later, List.of(follower("i-2", false, 90)), 100);
    ReplicaSample far = known.next(later, List.of(follower("i-2", false, 5000)), 100);

    assertThat(near).isEqualTo(new ReplicaSample(Set.of("i-2"), Set.of(), before));
    assertThat(far.slipping()).as("no minimum position would exclude it").isEmpty();
    assertThat(known.behind(later, 100).minimumPosition()).isEqualTo(later);
  }

  @Test
  void aSynchronousReplicaStaysCaughtUpHoweverFarItsReplayIsBehind() {
    ReplicaSample replicas = of(follower("i-2", true, 900));

    assertThat(replicas.caughtUp()).containsExactly("i-2");
    assertThat(replicas.minimumPosition()).isEqualTo(at(900));
  }

  @Test
  void onlyWhatAReplicaHasNotReceivedKeepsItFromTakingOver() {
    OptionalLong applied = OptionalLong.of(900);
    Follower hasAll =
        new Follower(
            "i-2", true, "streaming", false, applied, Optional.empty(), OptionalLong.of(0));

    ReplicaSample replicas = of(hasAll, follower("i-3", false, 900));

    assertThat(replicas.caughtUp()).containsExactly("i-2");
  }

  @Test
  void replicasThatCannotBeListedStayAndTheFloorFollowsThePrimary() {
    ReplicaSample known = of(follower("i-2", false, 10));

    assertThat(known.behind(at(1050), MOST_LAG)).isEqualTo(known);
    assertThat(known.behind(Optional.empty(), MOST_LAG)).isEqualTo(known);
    assertThat(known.behind(at(5000), MOST_LAG).minimumPosition()).isEqualTo(at(4900));
  }

  @Test
  void aReplicaThatFallsBehindHasOneSampleToCatchUpAndStillNeedsTheFloor() {
    ReplicaSample known = of(follower("i-2", false, 0), follower("i-3", false, 0));
    List<Follower> behind = List.of(follower("i-2", false, 0), follower("i-3", false, 200));

    ReplicaSample first = known.next(at(1200), behind, MOST_LAG);
    ReplicaSample second = first.next(at(1200), behind, MOST_LAG);

    assertThat(first).isEqualTo(new ReplicaSample(Set.of("i-2"), Set.of("i-3"), at(1100)));
    assertThat(second).isEqualTo(new ReplicaSample(Set.of("i-2"), Set.of(), at(1200)));
    assertThat(known.next(Optional.empty(), behind, MOST_LAG).slipping())
        .as("without a floor")
        .isEmpty();
  }

  @Test
  void aSlippingReplicaRemainsACandidateWhileItIsFit() {
    PrimaryTerm term = new PrimaryTerm(new Member("i-1", "10.0.0.1", 5432), 0);

    term.updateReplicas(new ReplicaSample(Set.of("i-2"), Set.of("i-3", "i-4"), at(1100)), false);

    assertThat(term.candidatesAmong(Set.of("i-2", "i-3", "i-5"))).containsOnly("i-2", "i-3");
    assertThat(term.caughtUp()).contains(Set.of("i-2"));
  }

  private static ReplicaSample of(Follower... followers) {
    return ReplicaSample.NONE.next(at(1000), List.of(followers), MOST_LAG);
  }

  private static Optional<Position> at(long offset) {
    return Optional.of(new Position(1, offset, ""));
  }

  private static Follower follower(String id, boolean synchronous, long lag) {
    return new Follower(id, true, "streaming", synchronous, OptionalLong.of(lag), Optional.empty());
  }
}
