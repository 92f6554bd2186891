package io.ec2cluster.internal.primary.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.primary.failover.CommitQuorum.CandidateSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Commits stop waiting only when it is known that no replica is connected. */
class CommitQuorumTest implements SynchronousCommits {
  private final List<Set<String>> awaited = new ArrayList<>();
  private final CommitQuorum quorum = new CommitQuorum(this);
  private Optional<Set<String>> connected = Optional.of(Set.of("i-2"));

  @Test
  void commitsWaitForAConnectedReplicaThatCannotTakeOver() {
    assertThat(beats(Set.of("i-2")).candidates()).containsExactly("i-2");

    assertThat(beats(Set.of())).isEqualTo(CandidateSet.NOBODY);

    assertThat(awaited).containsOnly(Set.of("i-2"));
  }

  @Test
  void aNewAgentChangesNothingUntilItKnowsWhoIsConnected() {
    connected = Optional.empty();

    assertThat(beats(Set.of())).isEqualTo(CandidateSet.NOBODY);

    assertThat(awaited).isEmpty();
  }

  @Test
  void commitsGoOnAloneOnceTheLastReplicaIsKnownToBeGone() {
    beats(Set.of("i-2"));
    connected = Optional.of(Set.of());

    assertThat(beats(Set.of())).isEqualTo(CandidateSet.NOBODY);

    assertThat(awaited).containsExactly(Set.of("i-2"), Set.of());
  }

  /** Whom the last of some heartbeats names. */
  private CandidateSet beats(Set<String> fit) {
    for (int beat = 0; beat < 3; beat++) {
      quorum.adapt(fit, quorum.next(fit));
    }
    return quorum.next(fit);
  }

  @Override
  public int replicas() {
    return 1;
  }

  @Override
  public Optional<Set<String>> connected() {
    return connected;
  }

  @Override
  public CompletableFuture<Boolean> await(Set<String> instanceIds) {
    awaited.add(instanceIds);
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public boolean isStopped() {
    return false;
  }
}
