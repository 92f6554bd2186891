package io.ec2cluster.elb.internal.balancer.haproxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Time;
import io.ec2cluster.elb.internal.balancer.LoadBalancer;
import io.ec2cluster.elb.internal.balancer.Membership;
import io.ec2cluster.elb.internal.balancer.Target;
import io.ec2cluster.elb.internal.balancer.Target.State;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A server that is out stays out, whatever its agent says and whoever orders otherwise. */
@Timeout(60)
@Tag("ci")
class HaproxyAgentIT {
  private ServerAgent agent;
  private RealHaproxy haproxy;
  private LoadBalancer balancer;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException, InterruptedException {
    agent = ServerAgent.start();
    haproxy =
        RealHaproxy.start(
            folder,
            "backend web\n    server s1 127.0.0.1:1 %1$s\n    server s2 127.0.0.1:1 %1$s\n"
                .formatted(agent.options()));
    balancer = new HaproxyBackend(haproxy.id("web"), OwnServers.named("s1"), Time.system());
    awaitQuestions(4);
  }

  @AfterEach
  void stop() {
    haproxy.close();
    agent.close();
  }

  @Test
  void anAgentThatSaysReadyDoesNotEndTheDrainAndIsHeededAgainAfterwards()
      throws InterruptedException {
    List<Membership> before = own();
    assertThat(before.get(0).detail()).contains("ready, weight 1, agent");

    balancer.deregister(before);
    awaitOut(before);
    awaitQuestions(10);

    assertThat(target().state()).isEqualTo(State.DRAINING);
    balancer.register(before);
    assertThat(own()).isEqualTo(before);
  }

  @Test
  void anAgentThatSomebodyTurnedOffStaysOff() throws InterruptedException {
    haproxy.ask("disable agent web/s1");
    List<Membership> before = own();

    balancer.deregister(before);
    awaitOut(before);
    balancer.register(before);

    assertThat(own()).isEqualTo(before);
    assertThat(before.get(0).detail()).contains("ready, weight 1");
  }

  @Test
  void agentCheckDoesNotEnableAServerThatWasTakenOut() throws InterruptedException {
    haproxy.ask("disable agent web/s1");
    haproxy.ask("set server web/s1 state maint");
    haproxy.ask("enable agent web/s1");

    balancer.deregister(own());
    awaitQuestions(10);

    assertThat(balancer.staysOut(own())).isTrue();
  }

  @Test
  void anAnswerThatIsStillUnderWayIsWaitedFor() throws InterruptedException {
    List<Membership> before = own();
    agent.answersAfter(Duration.ofMillis(700));
    awaitQuestions(2);

    balancer.deregister(before);
    awaitOut(before);
    Time.system().sleep(Duration.ofSeconds(1));

    assertThat(target().state()).isEqualTo(State.DRAINING);
  }

  @Test
  void serverEnabledByAReloadOrAUserIsTakenOutAgain() throws IOException, InterruptedException {
    List<Membership> before = own();
    balancer.deregister(before);
    awaitOut(before);

    haproxy.reload();
    assertThat(balancer.staysOut(before)).isFalse();
    awaitOut(before);
    assertThat(target().state()).isEqualTo(State.DRAINING);

    haproxy.ask("set server web/s1 state ready");
    assertThat(balancer.staysOut(before)).isFalse();
    assertThat(target().state()).isEqualTo(State.DRAINING);
  }

  private void awaitOut(List<Membership> memberships) throws InterruptedException {
    while (!balancer.staysOut(memberships)) {
      Time.system().sleep(Duration.ofMillis(20));
    }
  }

  private void awaitQuestions(int more) throws InterruptedException {
    int goal = agent.asked() + more;
    while (agent.asked() < goal) {
      Time.system().sleep(Duration.ofMillis(20));
    }
  }

  private List<Membership> own() throws InterruptedException {
    return List.of(target().membership());
  }

  private Target target() throws InterruptedException {
    return balancer.targets().stream()
        .filter(target -> target.instance().equals("s1"))
        .findFirst()
        .orElseThrow();
  }
}
