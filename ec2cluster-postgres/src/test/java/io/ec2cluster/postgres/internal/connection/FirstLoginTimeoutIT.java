package io.ec2cluster.postgres.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.Outcome;
import io.ec2cluster.postgres.TestCluster;
import io.ec2cluster.postgres.TestCluster.Node;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class FirstLoginTimeoutIT {
  /** The server's two delays stand in for a slow start: neither alone reaches the timeout. */
  @Test
  void onlyTheFirstLoginMayTakeLongerThanTheTimeout() throws SQLException {
    try (TestCluster cluster = new TestCluster()) {
      Node node = cluster.node(11);
      assertThat(cluster.init(node).outcome()).isEqualTo(Outcome.DONE);
      cluster.sql(node, "ALTER SYSTEM SET pre_auth_delay = 3");
      cluster.sql(node, "ALTER SYSTEM SET post_auth_delay = 3");
      cluster.sql(node, "SELECT pg_reload_conf()");
      cluster.awaitSql(node, "SHOW post_auth_delay", "3s");
      Properties properties =
          ServerConnection.properties(
              cluster.server(node).address(node.address(), cluster.port()),
              Duration.ofSeconds(5),
              ServerConnection.DATABASE);
      FirstLoginTimeout logins = new FirstLoginTimeout();

      try (Connection first = logins.connect(properties)) {
        assertThat(first.isValid(0)).isTrue();
      }

      assertThatThrownBy(() -> logins.connect(properties).close())
          .hasMessage("Connection attempt timed out.");
    }
  }
}
