package io.ec2cluster.internal.agent.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.primary.failover.Standings;
import io.ec2cluster.internal.primary.steps.StopNote;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** For how long a candidate stays named that is not connected. */
class AbsentCandidatesTest {
  private static final Set<String> LAST = Set.of("i-2");

  private final NodeInMemory node;
  private boolean restarting = true;

  AbsentCandidatesTest(@TempDir Path folder) throws IOException {
    node = new NodeInMemory(folder);
    node.initAsPrimary();
    node.beginTerm();
  }

  @AfterEach
  void close() throws IOException {
    node.close();
  }

  @Test
  void oneThatIsGoneWithoutAReasonIsDroppedForGood() {
    AbsentCandidates absent = afterDisconnecting();
    restarting = false;
    assertThat(absent.kept()).isEmpty();
    restarting = true;
    assertThat(absent.kept()).isEmpty();
  }

  @Test
  void oneThatRestartsStaysWhileItIsWithinFailoverLag() {
    AbsentCandidates absent = afterDisconnecting();
    node.pass(600);
    long most = 100 + node.engine.context().settings().failoverLag().bytes();
    node.server.offset = most;
    node.sample();
    assertThat(absent.kept()).isEqualTo(LAST);
    node.server.offset = most + 1;
    node.sample();
    assertThat(absent.kept()).isEmpty();
  }

  @Test
  void commitsThatNeedNoReplicaDoNotWaitForItsRestart() {
    node.replicas = 1;
    assertThat(afterDisconnecting().kept()).isEmpty();
  }

  @Test
  void thePrimarysOwnPlannedStopKeepsThemUnlessItCrashes() {
    AbsentCandidates absent = afterDisconnecting();
    restarting = false;
    new StopNote(node.engine.context()).writeDeparture();
    assertThat(absent.kept()).isEqualTo(LAST);
    node.server.crash();
    node.sample();
    assertThat(absent.kept()).isEmpty();
  }

  @Test
  void thoseOfThePredecessorHaveFailoverAfterToTurn() {
    AbsentCandidates absent = afterDisconnecting();
    restarting = false;
    absent.onInherited(LAST, Optional.empty());
    node.pass(9);
    assertThat(absent.kept()).isEqualTo(LAST);
    node.pass(1);
    assertThat(absent.kept()).isEmpty();
  }

  @Test
  void thoseOfAnEarlierTermAreForgotten() {
    AbsentCandidates absent = afterDisconnecting();
    node.beginTerm();
    assertThat(absent.kept()).isEmpty();
  }

  private AbsentCandidates afterDisconnecting() {
    AbsentCandidates absent =
        new AbsentCandidates(
            node.engine.context(), node.samples, node.commits(), any -> restarting);
    absent.onPresent(LAST, Optional.of(Standings.at(100)));
    return absent;
  }
}
