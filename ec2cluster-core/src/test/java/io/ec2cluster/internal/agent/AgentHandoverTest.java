package io.ec2cluster.internal.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.internal.agent.common.Health;
import io.ec2cluster.internal.plan.NodeLock;
import io.ec2cluster.internal.primary.election.RoleTransfer;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.store.record.Handover;
import io.ec2cluster.internal.store.record.Invitation;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Standing;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The agent of i-1 does what the role record asks of it, and nothing that only a caller does. */
@Tag("ci")
class AgentHandoverTest {
  /** How an earlier release calls when it has offered its role. */
  private static final String NOTICE = "invited&0123456789abcdef&1:6&2026-01-01T00:00:00Z";

  private final TwoNodes nodes;
  private final RoleTransfer other;

  AgentHandoverTest(@TempDir Path folder) {
    this.nodes = new TwoNodes(folder, FailoverPolicy.AUTOMATIC);
    this.other = nodes.transfer(2);
  }

  @Test
  void itAcceptsTheInvitationAndTakesTheRoleOnceThatIsOffered() throws Exception {
    nodes.swapRoles();
    other.invite(other.observe(), Optional.of("i-1"));

    assertThat(call("invited").map(Health::yes)).contains(true);
    assertThat(record().invitation().flatMap(Invitation::acceptedBy)).contains("i-1");
    assertThat(call("too soon")).isEmpty();
    assertThat(nodes.first.running).contains(Role.REPLICA);

    offerTo("i-1");

    assertThat(call("offered").map(Health::yes)).contains(true);
    assertThat(nodes.first.running).contains(Role.PRIMARY);
    assertThat(nodes.samples().isPublished()).as("health checks know it at once").isTrue();
  }

  @Test
  void failoverStaysArmedUntilTheRoleIsOffered() throws Exception {
    nodes.swapRoles();
    RoleRecord armed = record().rewritten("0123456789abcdef", OptionalLong.of(7));
    RoleSteps.roleStore(nodes.context()).swap(other.observe(), armed);
    other.invite(other.observe(), Optional.of("i-1"));
    assertThat(call("invited").map(Health::yes)).contains(true);
    assertThat(record().token()).hasValue(7);

    assertThat(offerTo("i-1").token()).isEmpty();
  }

  @Test
  void aCallThatTellsOfAnOfferWhichWasNeverWrittenPromotesNothing() throws Exception {
    accept("invited");
    RoleRecord before = record();

    assertThat(call(NOTICE)).isEmpty();
    nodes.watchFor30Seconds();

    assertThat(record()).isEqualTo(before);
    assertThat(nodes.samples().record()).contains(before);
    assertThat(nodes.first.running).contains(Role.REPLICA);
  }

  @Test
  void aServerThatDoesNotTellItsPositionHasNotReachedTheFinalOne() throws Exception {
    accept("invited");
    offerTo("i-1");
    nodes.first.standing = Standing.silent("it is starting");

    assertThat(call("offered").orElseThrow().reason()).contains("this node to reach");

    assertThat(nodes.first.running).contains(Role.REPLICA);
    assertThat(record().isOfferedTo("i-1")).isTrue();
  }

  @Test
  void anOfferThatDiffersFromWhatWasToldIsRead() throws Exception {
    accept("invited");
    offerTo("i-1");

    assertThat(call(NOTICE).map(Health::yes)).contains(true);

    assertThat(nodes.first.running).contains(Role.PRIMARY);
  }

  @Test
  void aHandoverToAnotherNodeIsLeftAlone() throws Exception {
    nodes.swapRoles();
    other.invite(other.observe(), Optional.of("i-3"));
    assertThat(call("invited")).isEmpty();
    offerTo("i-3");
    RoleRecord before = record();

    assertThat(call("offered")).isEmpty();

    assertThat(record()).isEqualTo(before);
    assertThat(nodes.first.running).contains(Role.REPLICA);
  }

  @Test
  void aNodeThatCouldNotBePromotedSaysSoBeforeThePrimaryStops() throws Exception {
    nodes.swapRoles();
    nodes.first.running = Optional.empty();
    other.invite(other.observe(), Optional.of("i-1"));

    assertThat(call("invited").orElseThrow().reason()).contains("the engine does not run here");
    assertThat(record().invitation().orElseThrow().acceptedBy()).isEmpty();
  }

  @Test
  void aStaleReadingDoesNotEndTheCall() throws Exception {
    nodes.swapRoles();
    nodes.stale = Optional.of(nodes.zone.list(DnsName.of("primary.example.com")));
    offerTo("i-1");
    assertThat(call("offered")).isEmpty();

    nodes.stale = Optional.empty();

    assertThat(call("offered").map(Health::yes)).contains(true);
  }

  @Test
  void anOfferIsTakenThoughThePrimaryDiedBeforeItCalled() throws Exception {
    nodes.swapRoles();
    offerTo("i-1");

    nodes.watchFor30Seconds();

    assertThat(nodes.first.running).contains(Role.PRIMARY);
  }

  @Test
  void aRestartedAgentFinishesThePromotion() throws Exception {
    nodes.swapRoles();
    offerTo("i-1");
    nodes.first.promotes = false;
    assertThat(call("offered").map(Health::yes)).contains(false);
    nodes.first.promotes = true;

    nodes.restartAgent();
    nodes.watchFor30Seconds();

    assertThat(nodes.first.running).contains(Role.PRIMARY);
    assertThat(nodes.samples().isPublished(record())).isTrue();
  }

  @Test
  void anInvitationEndsWithItsCommand() throws Exception {
    RoleTransfer own = nodes.transfer(1);
    NodeLock command = nodes.lock("handover");
    try (command) {
      own.invite(own.observe(), Optional.empty());
      nodes.watchOnce();
      assertThat(record().invitation()).isPresent();
    }

    nodes.watchFor30Seconds();

    assertThat(record().invitation()).isEmpty();
  }

  @Test
  void callsWithoutAHandoverCostFewRequests() {
    for (int i = 0; i < 6000; i++) {
      assertThat(call(i % 2 == 0 ? "" : "call " + i)).isEmpty();
      nodes.time.advance(Duration.ofMillis(10));
    }

    assertThat(nodes.samples().counters().readings).as("ten at once, then one in 2 s").hasValue(40);
  }

  @Test
  void aFailedReadingIsCounted() {
    nodes.broken = true;

    assertThat(call("invited")).isEmpty();

    assertThat(nodes.samples().counters().failedReadings).hasValue(1);
  }

  private void accept(String call) throws InterruptedException {
    nodes.swapRoles();
    other.invite(other.observe(), Optional.of("i-1"));
    assertThat(call(call).map(Health::yes)).contains(true);
    nodes.watchOnce();
  }

  private RoleRecord offerTo(String candidate) throws InterruptedException {
    nodes.second.running = Optional.empty();
    return other.offer(
        other.observe(), new Handover("0:0", candidate, nodes.time.now().plusSeconds(60)));
  }

  private Optional<Health> call(String call) {
    var _ = nodes.wake(call);
    nodes.watchOnce();
    return nodes.wake(call);
  }

  private RoleRecord record() {
    return other.observe().record().orElseThrow();
  }
}
