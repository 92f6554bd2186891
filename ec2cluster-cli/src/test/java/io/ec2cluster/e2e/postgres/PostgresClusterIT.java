package io.ec2cluster.e2e.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.AwsFixture;
import io.ec2cluster.e2e.support.ToolResult;
import io.ec2cluster.testing.standin.MotoExtension;
import io.ec2cluster.testing.standin.MotoServer;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Three nodes with real Postgres servers, the shipped command on each, over both back ends. */
@Tag("ci")
@Timeout(300)
class PostgresClusterIT {

  @Test
  void primaryThatComesBackWithAnotherAddressUpdatesTheRecordAndTheName() throws IOException {
    try (PostgresNodes nodes = new PostgresNodes(BackEnd.local())) {
      Node primary = nodes.node(11);
      nodes.init(primary).expect(0);
      nodes.sql(primary, "CREATE TABLE kept AS SELECT 7 AS x");
      nodes.stop(primary.data(), "INT");

      Node moved = nodes.moved(primary, 21);
      assertThat(nodes.init(moved).expect(0).text("role")).isEqualTo("primary");

      assertThat(nodes.sql(moved, "SELECT x FROM kept")).isEqualTo("7");
      assertThat(nodes.sql(moved, "SHOW listen_addresses")).contains("127.0.0.21");
      assertThat(nodes.zone())
          .contains("primary.maindb.example.com. 60 IN A 127.0.0.21")
          .contains("\"address=127.0.0.21\"")
          .doesNotContain("127.0.0.11");
    }
  }

  @Test
  @ExtendWith(MotoExtension.class)
  void nobodyFoundsAnEmptyClusterAfterThePublishedOwnerWasTerminated(MotoServer moto)
      throws IOException {
    try (AwsFixture aws = new AwsFixture(moto);
        PostgresNodes nodes = new PostgresNodes(BackEnd.aws(aws))) {
      List<String> ids = aws.runInstances(2);
      Node owner = nodes.node(11, ids.get(0), AwsFixture.metadata());
      Node other = nodes.node(12, ids.get(1), AwsFixture.metadata());
      nodes.init(owner).expect(0);
      List<RecordSet> before = aws.zone().contents();

      nodes.stop(owner.data(), "QUIT");
      aws.terminate(ids.get(0));
      ToolResult result = nodes.init(other);

      assertThat(result.exitCode()).as(result.toString()).isIn(4, 5);
      assertThat(result.text("message")).contains(owner.address());
      assertThat(other.data().resolve("PG_VERSION")).doesNotExist();
      assertThat(nodes.server(other.data())).isEmpty();
      assertThat(aws.zone().contents()).isEqualTo(before);
    }
  }
}
