package io.ec2cluster.e2e.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.redis.RedisNodes.Node;
import io.ec2cluster.e2e.support.ToolResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three nodes with real Redis servers, the shipped command on each, over the local back end. */
@Timeout(300)
class RedisLifeIT {
  private static final int REFUSED = 3;
  private static final int NO = 10;
  private static final int DEGRADED = 10;

  private RedisNodes nodes;
  private List<Node> all;

  @BeforeEach
  void makeNodes() throws IOException {
    nodes = new RedisNodes();
    all = List.of(nodes.node(11), nodes.node(12), nodes.node(13));
  }

  @AfterEach
  void stopNodes() throws IOException {
    nodes.close();
  }

  @Test
  void nodesThatStartTogetherBecomeAClusterThatHandsOverAndSurvivesItsPrimary() throws IOException {
    List<ToolResult> results = nodes.initAtOnce(all);
    results.forEach(result -> result.expect(0));
    List<String> roles = results.stream().map(result -> result.text("role")).toList();
    assertThat(roles).containsExactlyInAnyOrder("primary", "replica", "replica");
    List<Node> replicas = new ArrayList<>(all);
    Node primary = replicas.remove(roles.indexOf("primary"));
    Node next = replicas.get(0);
    Node third = replicas.get(1);
    nodes.assertReplicates(primary, replicas);

    nodes.run(primary, "handover", "--to", next.id()).expect(0);
    nodes.run(third, "pool", "check").expect(0);
    nodes.assertReplicates(next, List.of(primary, third));
    for (Node node : all) {
      nodes.run(node, "status").expect(0);
    }

    nodes.await(next, "OK", "SAVE");
    nodes.kill(next);
    ToolResult promoted = nodes.run(third, "promote").expect(0);
    assertThat(promoted.text("role")).isEqualTo("primary");
    nodes.run(primary, "pool", "check").expect(0);
    nodes.run(next, "lease", "check", "--start").expect(NO);
    nodes.run(next, "rejoin", "--reclone").expect(0);
    nodes.assertReplicates(third, List.of(primary, next));

    nodes.run(third, "leave").expect(REFUSED);
    // The other replica is a former primary too, and serves no readers yet.
    nodes.run(next, "leave", "--deadline", "0s", "--allow-empty").expect(0);
    assertThat(nodes.server(next)).isEmpty();
    nodes.run(primary, "leave", "--deadline", "0s", "--allow-empty").expect(0);
    nodes.run(third, "leave", "--last").expect(0);
    assertThat(nodes.zone()).contains("\"state=free\"").doesNotContain(" IN A ");
  }

  @Test
  @Tag("ci")
  void aLostNodeIsReportedButOneThatLeftThePoolIsNot() throws IOException {
    all.forEach(node -> nodes.run(node, "init").expect(0));
    List<Node> others = all.subList(0, 2);
    Node replica = all.get(2);

    nodes.kill(replica);
    nodes.run(replica, "pool", "check").expect(0);
    for (Node other : others) {
      assertThat(nodes.run(other, "status").expect(DEGRADED).output())
          .contains(replica.id() + ", which has not left the cluster, does not answer");
    }

    nodes.run(replica, "init").expect(0);
    nodes.run(replica, "pool", "leave").expect(0);
    for (Node other : others) {
      assertThat(nodes.run(other, "status").expect(0).output())
          .as("it is shown by its id alone")
          .contains("\"" + replica.id() + "\"")
          .doesNotContain("\"" + replica.address() + ":");
    }
    nodes.run(replica, "pool", "join").expect(0);
    nodes.assertReplicates(all.get(0), all.subList(1, 3));
    assertThat(nodes.zone()).contains("replica.maindb.example.com. 60 IN A " + replica.address());
  }
}
