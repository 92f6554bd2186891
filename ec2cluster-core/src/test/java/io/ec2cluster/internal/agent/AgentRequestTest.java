package io.ec2cluster.internal.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.internal.health.members.MemberFacts;
import io.ec2cluster.internal.plan.NodeLock;
import io.ec2cluster.spi.OperationContext;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The agent of i-1, the primary in epoch 1, restarts its server only for a valid request. */
class AgentRequestTest {
  private final TwoNodes nodes;

  AgentRequestTest(@TempDir Path folder) {
    this.nodes = new TwoNodes(folder, FailoverPolicy.AUTOMATIC);
  }

  private String request(String member, int epoch, int secondsLeft) throws InterruptedException {
    nodes.first.steps.clear();
    long expires = nodes.time.now().plusSeconds(secondsLeft).toEpochMilli();
    return nodes.request(
        "id=a1&kind=RESTART&member=%s&epoch=%d&expires=%d".formatted(member, epoch, expires));
  }

  @Test
  void aValidRequestIsCarriedOutOnce() throws InterruptedException {
    assertThat(request("i-1", 1, 60)).contains("outcome=DONE");
    assertThat(nodes.first.steps).containsExactly("stop", "start");
  }

  @Test
  void anExpiredRequestIsIgnored() throws InterruptedException {
    assertThat(request("i-1", 1, -1)).doesNotContain("outcome");
    assertThat(nodes.first.steps).isEmpty();
  }

  @Test
  void aRequestToAnotherMemberIsIgnored() throws InterruptedException {
    assertThat(request("i-2", 1, 60)).doesNotContain("outcome");
    assertThat(nodes.first.steps).isEmpty();
  }

  @Test
  void theSettingsOfAMemberAreStoredForTheOthers() throws InterruptedException {
    request("i-2", 1, 60);

    assertThat(MemberFacts.read(nodes.context(), "i-1")).isPresent();
  }

  @Test
  void aReportOfTheSettingsThatFailedIsSoonRepeated() throws InterruptedException {
    nodes.watchOnce();
    nodes.first.showsSettings = false;
    assertThatThrownBy(nodes::roundOfRequests).hasMessage("too many connections");
    nodes.first.showsSettings = true;

    nodes.watchFor30Seconds();
    nodes.roundOfRequests();

    assertThat(MemberFacts.read(nodes.context(), "i-1")).isPresent();
  }

  /** Such as the empty cluster of Debian's package, which init is about to move aside. */
  @Test
  void aServerThatHasNeverFollowedTheClusterIsNotAskedForItsSettings() throws InterruptedException {
    nodes.promoteSecond();
    nodes.first.stops = false;

    request("i-2", 2, 60);

    assertThat(MemberFacts.read(nodes.context(), "i-1")).isEmpty();
  }

  @Test
  void aRequestOfAnotherEpochIsRefused() throws InterruptedException {
    assertThat(request("i-1", 2, 60)).contains("outcome=REFUSED", "busy=false");
    assertThat(nodes.first.steps).isEmpty();
  }

  @Test
  void theAnswerSaysThatAnotherOperationWasInTheWay() throws InterruptedException {
    OperationContext context = nodes.context();
    try (NodeLock _ =
        NodeLock.acquire(context.stateDirectory(), context.cluster(), "i-1", "init", nodes.time)) {
      assertThat(request("i-1", 1, 60)).contains("outcome=REFUSED", "busy=true");
    }
  }
}
