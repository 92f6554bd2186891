package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.ec2cluster.e2e.clients.Client;
import java.time.Instant;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class PostgresClientsIT extends CommonClients {
  private static final int HANDOVERS = 10;

  PostgresClientsIT() {
    super(Engine.POSTGRES, Client.postgres(), 5432);
  }

  @BeforeAll
  void createTable() {
    Migrations.sql(cluster.awaitAll(), "SET ROLE app; " + Client.TABLE);
  }

  /** Our driver takes the server's port from the agents, so it never uses the pooler. */
  @Test
  void throughThePoolerNoTransactionFailsInPlannedWork() throws Exception {
    start(
        Client.postgres().stream().filter(client -> client != Client.OUR_DRIVER).toList(),
        Client.Mode.DEFAULTS,
        6432);

    for (int round = 0; round < HANDOVERS; round++) {
      Host primary = cluster.awaitAll();
      primary.run("ec2cluster handover");
      cluster.awaitSuccessorOf(primary);
    }
    cluster.awaitAll().run("ec2cluster restart --all");

    awaitAnswer(cluster.awaitAll());
    awaitSteadyWrites();
    System.out.println(
        "transactions through the pooler: "
            + Maps.transformValues(writers, writer -> writer.writes()));
    assertThat(writers)
        .allSatisfy(
            (client, writer) ->
                assertThat(writer.failuresAfter(Instant.EPOCH)).as("%s", client).isEmpty());
  }
}
