package io.ec2cluster.e2e.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.redis.RedisNodes.Node;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Commands that name another cluster, on the members of a real Redis cluster. */
@Tag("ci")
@Tag("full")
@Timeout(300)
class RedisOtherClusterIT {
  private static final int REFUSED = 3;

  @Test
  void theServersGoOnUntouched() throws IOException {
    try (RedisNodes nodes = new RedisNodes()) {
      Node primary = nodes.node(11);
      Node replica = nodes.node(12);
      nodes.run(primary, "init").expect(0);
      nodes.run(replica, "init").expect(0);

      for (Node node : List.of(primary, replica)) {
        for (String command : List.of("init", "leave")) {
          assertThat(
                  nodes.run(node, command, "--cluster", "otherdb").expect(REFUSED).text("message"))
              .contains("belongs to cluster 'maindb', not to 'otherdb'");
        }
      }

      nodes.assertReplicates(primary, List.of(replica));
      assertThat(nodes.zone()).doesNotContain("otherdb");
    }
  }
}
