package io.ec2cluster.e2e.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.redis.RedisNodes.Node;
import io.ec2cluster.e2e.support.PlannedWorkDeaths;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Deaths during planned work, with real Redis servers and the templates' append-only file. */
class RedisPlannedDeathIT extends PlannedWorkDeaths<Node> {
  private final RedisNodes nodes = new RedisNodes();

  RedisPlannedDeathIT() throws IOException {}

  @Test
  void theOldPrimaryTakesOverFromItsPromotedSuccessor() throws IOException {
    successorDies("before-publish");
  }

  @Override
  protected RedisNodes nodes() {
    return nodes;
  }

  @Override
  protected Node node(int number) throws IOException {
    return nodes.failingOver(nodes.node(number), agentPort);
  }

  @Override
  protected void write(Node primary) {
    assertThat(nodes.ask(primary, "SET", "kept", "yes")).isEqualTo("OK");
  }

  @Override
  protected void assertWritten(Node node) {
    assertThat(nodes.ask(node, "GET", "kept")).isEqualTo("yes");
  }
}
