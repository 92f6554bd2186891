package io.ec2cluster.internal.agent;

import static io.ec2cluster.internal.agent.TwoNodes.standing;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.internal.agent.monitor.MemberSampler;
import io.ec2cluster.internal.agent.monitor.SampleMaxAges;
import io.ec2cluster.role.PoolLeaveOptions;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Follower;
import io.ec2cluster.spi.Standing;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How often the primary's agent logs in to a replica, and how soon it sees a change. */
class AgentSamplingTest {
  private final TwoNodes nodes;
  private final MemberSampler members;

  AgentSamplingTest(@TempDir Path folder) {
    nodes = new TwoNodes(folder, FailoverPolicy.AUTOMATIC, Optional.of("replica.example.com"));
    nodes.first.standing = standing(Role.PRIMARY, Optional.empty());
    nodes.first.ofOthers = standing(Role.REPLICA, Optional.empty());
    nodes.first.followers.add(
        new Follower("i-2", true, "streaming", false, OptionalLong.of(0), Optional.empty()));
    members =
        new MemberSampler(
            nodes.part(),
            nodes.samples(),
            SampleMaxAges.of(nodes.context().settings().agent()),
            nodes.time);
    nodes.beginTerm();
    watch(1);
    nodes.first.questionsToOthers = 0;
  }

  @Test
  @Tag("ci")
  void aReplicaThatKeepsUpIsAskedEveryFiveMinutes() {
    watch(600);

    assertThat(members.fit()).containsOnlyKeys("i-2");
    assertThat(nodes.first.questionsToOthers).isEqualTo(2);
  }

  @Test
  void oneThatHasBecomeUnfitIsFoundThenAndAskedOften() {
    nodes.first.ofOthers = standing(Role.REPLICA, Optional.of("its replay is paused"));
    watch(300);
    assertThat(members.fit()).isEmpty();

    nodes.first.ofOthers = standing(Role.REPLICA, Optional.empty());
    watch(5);
    assertThat(members.fit()).containsOnlyKeys("i-2");
  }

  @Test
  void aChangeOfThePoolCountsWithinHalfAMinute() {
    assertThat(members.fit()).containsOnlyKeys("i-2");
    nodes.run(2, "pool leave", new PoolLeaveOptions(true));

    watch(30);

    assertThat(members.fit()).isEmpty();
  }

  @Test
  void soDoesALostConnection() {
    nodes.first.followers.clear();
    nodes.first.ofOthers = Standing.silent("no answer");

    watch(30);

    assertThat(members.alive().orElseThrow()).isEmpty();
  }

  private void watch(int seconds) {
    for (int second = 0; second < seconds; second++) {
      nodes.time.advance(Duration.ofSeconds(1));
      nodes.watchOnce();
      members.round();
    }
  }
}
