package io.ec2cluster;

import static io.ec2cluster.testing.standin.AgentStandIns.primary;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.api.Primary;
import io.ec2cluster.api.Replica;
import io.ec2cluster.spi.Member;
import io.ec2cluster.testing.standin.AgentStandIns;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class AgentViewTest {
  private static final Member FIRST = new Member("i-1", "127.0.0.11", 5432);
  private static final Member SECOND = new Member("i-2", "127.0.0.12", 5432);
  private static final Member THIRD = new Member("i-3", "127.0.0.13", 5432);

  private final AgentStandIns agents = new AgentStandIns();
  private final BlockingQueue<Primary> heard = new LinkedBlockingQueue<>();

  @AfterEach
  void stop() {
    agents.close();
  }

  private AgentView follow(Member seed) throws InterruptedException {
    AgentView view = AgentView.of(agents.at(seed));
    view.onPrimaryChange(heard::add);
    assertThat(heard.take().instanceId()).isEqualTo("i-1");
    return view;
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      Thread.sleep(10);
    }
  }

  @Test
  void outlivesAllNodesThatItKnewAtFirst() throws IOException, InterruptedException {
    agents.agree(primary(FIRST, 1), FIRST, SECOND);
    try (AgentView view = follow(SECOND)) {
      agents.agree(primary(FIRST, 1), FIRST, SECOND, THIRD);
      await(() -> view.reaches("i-3"));

      agents.stop(FIRST);
      agents.stop(SECOND);
      agents.agree(primary(THIRD, 2), THIRD);

      assertThat(primary(THIRD, 2)).contains(heard.take());
    }
  }

  @Test
  void findsARestoredClusterByItsNameButNoStranger() throws IOException, InterruptedException {
    Member next = new Member("i-9", FIRST.host(), 5432);
    agents.agree(primary(FIRST, 1), FIRST);
    try (AgentView view = follow(FIRST)) {
      agents.answer(next, "primary.staging.example.com", primary(next, 7), List.of(next));
      await(() -> view.problem().orElse("").contains("another cluster, maindb at primary.staging"));
      assertThat(view.primary()).isEqualTo(primary(FIRST, 1));

      agents.agree(primary(next, 2), next);

      assertThat(primary(next, 2)).contains(heard.take());
    }
  }

  @Test
  void aStaleAgentDoesNotLeadItBackEvenIfNoOtherAnswers() throws IOException, InterruptedException {
    agents.agree(primary(FIRST, 1), FIRST, SECOND);
    try (AgentView view = follow(FIRST)) {
      agents.agree(primary(SECOND, 2), SECOND);
      assertThat(primary(SECOND, 2)).contains(heard.take());

      agents.stop(SECOND);
      await(() -> view.problem().orElse("").contains("i-1 calls itself the primary of epoch 1"));

      assertThat(view.primary()).isEqualTo(primary(SECOND, 2));
      assertThat(heard).isEmpty();
    }
  }

  @Test
  void followsTheClusterThatHasTakenOverAndReturnsWithIt()
      throws IOException, InterruptedException {
    agents.agree(primary(FIRST, 7), FIRST, SECOND);
    agents.answer(THIRD, THIRD.host(), primary(THIRD, 1), List.of(THIRD));
    try (AgentView view = follow(FIRST)) {
      agents.forward(FIRST, THIRD);
      agents.forward(SECOND, THIRD);
      assertThat(primary(THIRD, 1)).contains(heard.take());
      assertThat(view.replicas()).isEmpty();

      // The replica's agent has not heard of the way back.
      agents.answer(FIRST, "primary.example.com", primary(FIRST, 7), List.of(FIRST, SECOND));
      agents.forward(THIRD, FIRST);
      assertThat(primary(FIRST, 7)).contains(heard.take());
      await(() -> view.reaches("i-2"));
      assertThat(heard.poll(2, TimeUnit.SECONDS)).isNull();
    }
  }

  @Test
  void returnsIfTheOtherClusterIsGoneAndTheFirstServesAgain()
      throws IOException, InterruptedException {
    agents.agree(primary(FIRST, 7), FIRST);
    agents.answer(THIRD, THIRD.host(), primary(THIRD, 1), List.of(THIRD));
    try (AgentView view = follow(FIRST)) {
      agents.forward(FIRST, THIRD);
      assertThat(primary(THIRD, 1)).contains(heard.take());
      agents.stop(THIRD);
      await(() -> view.problem().isPresent());
      assertThat(heard).isEmpty();

      agents.agree(primary(FIRST, 7), FIRST);

      assertThat(primary(FIRST, 7)).contains(heard.take());
    }
  }

  @Test
  void namesThatLeadToBothSidesOfAForwardingAreNoConflict()
      throws IOException, InterruptedException {
    agents.agree(primary(FIRST, 7), FIRST);
    agents.answer(THIRD, THIRD.host(), primary(THIRD, 1), List.of(THIRD));
    agents.forward(FIRST, THIRD);

    for (String seeds : List.of(agents.at(FIRST), agents.at(FIRST) + "," + agents.at(THIRD))) {
      try (AgentView view = AgentView.of(seeds)) {
        assertThat(view.awaitAnswer(Duration.ofSeconds(50))).isTrue();
        assertThat(view.primary()).isEqualTo(primary(THIRD, 1));
      }
    }
  }

  @Test
  void addressesOfTwoClustersLeadToNeither() throws IOException, InterruptedException {
    agents.agree(primary(FIRST, 1), FIRST);
    agents.answer(SECOND, "primary.staging.example.com", primary(SECOND, 1), List.of(SECOND));

    try (AgentView view = AgentView.of(agents.at(FIRST) + ", " + agents.at(SECOND))) {
      await(() -> view.problem().orElse("").contains("several clusters"));
      assertThat(view.awaitAnswer(Duration.ZERO)).isFalse();

      agents.stop(FIRST);
      assertThat(view.awaitAnswer(Duration.ofSeconds(2))).as("silence settles nothing").isFalse();

      agents.answer(FIRST, "primary.staging.example.com", primary(SECOND, 1), List.of(SECOND));
      assertThat(view.awaitAnswer(Duration.ofSeconds(50))).isTrue();
    }
  }

  @Test
  void aConflictSaysWhichAddressOfANameLeadsWhere() throws IOException, InterruptedException {
    Member local = new Member("i-4", "127.0.0.1", 5432);
    agents.agree(primary(FIRST, 1), FIRST);
    agents.answer(local, "primary.staging.example.com", primary(local, 1), List.of(local));
    String name = agents.at(local).replace(local.host(), "localhost");

    try (AgentView view = AgentView.of(agents.at(FIRST) + "," + name)) {
      await(() -> view.problem().orElse("").contains("several clusters"));

      assertThat(view.problem().orElseThrow())
          .contains(
              name + " (127.0.0.1) to maindb at primary.staging", agents.at(FIRST) + " to maindb");
    }
  }

  @Test
  void aNameWithoutAnAddressIsNotBlamedOnTheAgents() throws InterruptedException {
    // Refused like an unknown name, but without a question to any name server.
    try (AgentView view = AgentView.of("[fd00::5::1]")) {
      await(() -> view.problem().orElse("").contains("does not resolve"));

      assertThat(view.problem().orElseThrow())
          .contains("Check the spelling")
          .doesNotContain("port");
    }
  }

  @Test
  void aPromotedNodeIsNoReplicaWhateverItsAgentSaidLast() throws IOException, InterruptedException {
    agents.agree(primary(FIRST, 1), FIRST, SECOND, THIRD);
    try (AgentView view = follow(FIRST)) {
      await(() -> view.replicas().size() == 2);

      agents.answer(THIRD, "primary.example.com", primary(SECOND, 2), List.of(SECOND, THIRD));

      assertThat(primary(SECOND, 2)).contains(heard.take());
      assertThat(view.replicas()).extracting(Replica::instanceId).containsExactly("i-3");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a,", "a:0", "a:70000", "http://a", "a b", "a\r\nHost: b", "fd00::5"})
  void aWrongAddressIsRefused(String addresses) {
    assertThatThrownBy(() -> AgentView.of(addresses))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("expected HOST or HOST:PORT");
  }
}
