package io.ec2cluster.internal.primary.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.primary.failover.CommitQuorum.CandidateSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** While commits change from some replicas to others, heartbeats name all that may have one. */
class CommitQuorumChangeTest implements SynchronousCommits {
  private static final Set<String> OLD = Set.of("i-2");
  private static final Set<String> NEW = Set.of("i-3");
  private static final CandidateSet BOTH = new CandidateSet(Set.of("i-2", "i-3"), 2);

  private final CommitQuorum quorum = new CommitQuorum(this);
  private final List<Set<String>> awaited = new ArrayList<>();
  private CompletableFuture<Boolean> change = new CompletableFuture<>();
  private Optional<Set<String>> connected = Optional.of(Set.of());
  private int replicas = 1;

  @Test
  void nobodyIsNamedUntilAReplicaHasAllEarlierCommits() {
    assertThat(beat(OLD)).isEqualTo(CandidateSet.NOBODY);
    assertThat(beat(OLD)).isEqualTo(CandidateSet.NOBODY);

    change.complete(true);

    assertThat(beat(OLD)).isEqualTo(new CandidateSet(OLD, 1));
    assertThat(awaited).containsExactly(OLD);
  }

  @Test
  void theOldReplicaIsNamedUntilTheNewOneHasAllCommits() {
    settleOn(OLD);
    assertThat(beat(NEW)).isEqualTo(BOTH);
    assertThat(beat(NEW)).isEqualTo(BOTH);

    change.complete(true);

    assertThat(beat(NEW)).isEqualTo(new CandidateSet(NEW, 1));
  }

  @Test
  void aChangeUnderWayCountsWhoeverIsFitMeanwhile() {
    settleOn(OLD);
    beat(NEW);

    assertThat(beat(OLD)).isEqualTo(BOTH);

    assertThat(awaited).containsExactly(OLD, NEW);
  }

  @Test
  void afterAFailedChangeEitherReplicaMayHaveTheLastCommit() {
    settleOn(OLD);
    beat(NEW);

    change.complete(false);

    assertThat(beat(NEW)).isEqualTo(BOTH);
    assertThat(beat(OLD)).isEqualTo(BOTH);
  }

  @Test
  void aFailedChangeIsRepeatedAlthoughItsReplicasAreNamed() {
    settleOn(OLD);
    beat(BOTH.candidates());

    change.complete(false);
    beat(BOTH.candidates());

    assertThat(awaited).containsExactly(OLD, BOTH.candidates(), BOTH.candidates());
  }

  @Test
  void commitsDoNotWaitForAReplicaThatTheCandidatesDoNotKnow() {
    settleOn(OLD);

    quorum.adapt(NEW, new CandidateSet(OLD, 1));

    assertThat(awaited).containsExactly(OLD);
  }

  @Test
  void nobodyIsNamedBeforeCommitsGoOnAlone() {
    settleOn(OLD);

    assertThat(quorum.next(Set.of())).isEqualTo(CandidateSet.NOBODY);
  }

  @Test
  void theCandidatesStayWhileItIsNotKnownWhoIsConnected() {
    settleOn(OLD);
    connected = Optional.empty();

    assertThat(beat(Set.of())).isEqualTo(new CandidateSet(OLD, 1));

    assertThat(awaited).containsExactly(OLD);
  }

  @Test
  void enoughFitReplicasAreAwaitedWhoeverElseIsConnected() {
    connected = Optional.empty();

    beat(OLD);

    assertThat(awaited).containsExactly(OLD);
  }

  @Test
  void otherReplicasOnlyMakeUpTheNumberSoThatEachFitOneGetsEveryCommit() {
    replicas = 2;
    connected = Optional.of(Set.of("i-2", "i-3", "i-4"));

    settleOn(OLD);

    assertThat(awaited).containsExactly(Set.of("i-2", "i-3"));
    assertThat(beat(OLD)).isEqualTo(new CandidateSet(OLD, 1));
  }

  @Test
  void withoutAFitReplicaCommitsWaitForAnyThatIsConnected() {
    connected = Optional.of(BOTH.candidates());

    beat(Set.of());

    assertThat(awaited).containsExactly(BOTH.candidates());
  }

  @Test
  void aReplicaThatBecomesFitIsNamedOnceItIsKnownToHaveAllCommits() {
    connected = Optional.of(OLD);
    settleOn(Set.of());
    assertThat(beat(OLD)).isEqualTo(CandidateSet.NOBODY);

    change.complete(true);

    assertThat(beat(OLD)).isEqualTo(new CandidateSet(OLD, 1));
  }

  @Test
  void aLeaseWithoutAnswersSaysNothingAboutWhereTheCommitsAre() {
    quorum.inherit(MadeUpHeartbeats.of("i-1", 0, "i-2"));

    assertThat(quorum.next(OLD)).isEqualTo(CandidateSet.NOBODY);
  }

  @Test
  void aSuccessorDemandsAsManyAnswersAsItsPredecessor() {
    connected = Optional.empty();

    quorum.inherit(MadeUpHeartbeats.of("i-1", 2, "i-2", "i-3"));

    assertThat(quorum.next(Set.of())).isEqualTo(BOTH);
  }

  @Test
  void asynchronousCommitsAreNeverMadeToWait() {
    replicas = 0;

    quorum.adapt(OLD, CandidateSet.NOBODY);

    assertThat(awaited).isEmpty();
  }

  private void settleOn(Set<String> fit) {
    change.complete(true);
    beat(fit);
    beat(fit);
    change = new CompletableFuture<>();
  }

  /** Sends a heartbeat that is confirmed, and returns whom it names. */
  private CandidateSet beat(Set<String> fit) {
    CandidateSet named = quorum.next(fit);
    quorum.adapt(fit, named);
    return named;
  }

  @Override
  public int replicas() {
    return replicas;
  }

  @Override
  public Optional<Set<String>> connected() {
    return connected;
  }

  @Override
  public CompletableFuture<Boolean> await(Set<String> instanceIds) {
    awaited.add(instanceIds);
    return change;
  }

  @Override
  public boolean isStopped() {
    return false;
  }
}
