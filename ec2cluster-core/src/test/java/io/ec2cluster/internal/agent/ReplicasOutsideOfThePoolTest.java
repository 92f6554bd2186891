package io.ec2cluster.internal.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.internal.primary.steps.LastReplicas;
import io.ec2cluster.role.PoolCheckOptions;
import io.ec2cluster.role.PoolLeaveOptions;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Follower;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.Standing;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A primary remembers every replica that may have more than its files after a crash. */
class ReplicasOutsideOfThePoolTest {
  private static final Member SECOND = new Member("i-2", "10.0.0.2", 5432);
  private static final Member THIRD = new Member("10.0.0.3", "10.0.0.3", 5432);

  private final TwoNodes nodes;

  ReplicasOutsideOfThePoolTest(@TempDir Path folder) {
    nodes = new TwoNodes(folder, FailoverPolicy.AUTOMATIC, Optional.of("replica.example.com"));
    nodes.first.standing = TwoNodes.standing(Role.PRIMARY, Optional.empty());
    connect("i-2");
    checkPool();
  }

  @Test
  void oneThatLeavesThePoolKeepsItsIdWhileItIsConnected() {
    nodes.run(2, "pool leave", new PoolLeaveOptions(true));
    connect("10.0.0.2:5432");
    checkPool();
    checkPool();
    assertThat(noted().pool()).isEmpty();
    assertThat(noted().all()).containsExactly(SECOND);

    connect();
    checkPool();
    assertThat(noted().all()).isEmpty();
  }

  @Test
  void theAgentNotesANewOneWithTheNextSampleButNoToolThatReadsTheStream() {
    beginTerm();

    connect("i-2", "10.0.0.3:5432", "10.0.0.4:0");
    sample();
    assertThat(noted().all()).containsExactly(THIRD, SECOND);

    connect("i-2");
    sample();
    assertThat(noted().all()).containsExactly(SECOND);
  }

  @Test
  void aServerThatDiesBetweenTwoQuestionsForgetsNobody() {
    beginTerm();
    connect("i-2", "10.0.0.3:5432");
    sample();

    connect();
    nodes.first.afterListing = () -> nodes.first.standing = Standing.silent("no answer");
    sample();

    assertThat(noted().all()).contains(THIRD);
  }

  @Test
  void oneThatHasJoinedThePoolSinceIsAskedOnceUnderItsId() {
    noted().noteOutsiders(List.of(THIRD));
    Member joined = new Member("i-3", THIRD.host(), THIRD.port());

    assertThat(noted().with(List.of(joined))).containsExactly(SECOND, joined);
  }

  private void connect(String... names) {
    nodes.first.followers.clear();
    for (String name : names) {
      nodes.first.followers.add(
          new Follower(name, true, "online", false, OptionalLong.of(0), Optional.empty()));
    }
  }

  private void checkPool() {
    nodes.run(1, "pool check", new PoolCheckOptions(false));
  }

  private void beginTerm() {
    nodes.beginTerm();
    sample();
  }

  private void sample() {
    nodes.time.advance(Duration.ofSeconds(1));
    nodes.watchOnce();
  }

  private LastReplicas noted() {
    return new LastReplicas(nodes.context(), 5432);
  }
}
