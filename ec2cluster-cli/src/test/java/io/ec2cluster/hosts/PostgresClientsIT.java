package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.ec2cluster.e2e.clients.Client;
import io.ec2cluster.testing.standin.Sample;
import java.time.Instant;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

@TurnOf(Engine.POSTGRES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PostgresClientsIT extends CommonClients {
  private static final int HANDOVERS = Sample.EXHAUSTIVE ? 10 : 1;

  PostgresClientsIT() {
    super(Engine.POSTGRES, Client.postgres(), 5432);
  }

  @BeforeAll
  void createTable() {
    Migrations.sql(cluster.awaitAll(), "SET ROLE app; " + Client.TABLE);
  }

  @Test
  void throughThePoolerNoTransactionFailsInPlannedWork() throws Exception {
    startThroughThePooler();

    for (int round = 0; round < HANDOVERS; round++) {
      Host primary = cluster.awaitAll();
      primary.run("ec2cluster handover");
      cluster.awaitSuccessorOf(primary);
    }
    cluster.awaitAll().run("ec2cluster restart --all");

    cluster.awaitNameOf(cluster.awaitAll());
    awaitSteadyWrites();
    System.out.println(
        "transactions through the pooler: "
            + Maps.transformValues(writers, writer -> writer.writes()));
    assertThat(writers)
        .allSatisfy((client, writer) ->
            assertThat(writer.failuresAfter(Instant.EPOCH)).as("%s", client).isEmpty());
  }

  /** The last test, because the node is gone afterwards. */
  @Test
  @Order(Integer.MAX_VALUE)
  void aDepartingPrimaryServesThePoolersClientsUntilTheNameHasMoved() throws Exception {
    Host old = startThroughThePooler();
    Vpc vpc = cluster.vpc();

    vpc.metadata(old).put("meta-data/autoscaling/target-lifecycle-state", "Terminated");

    Instant moved = cluster.awaitNameOf(cluster.awaitSuccessorOf(old));
    assertThat(writers)
        .allSatisfy((client, writer) ->
            assertThat(writer.failuresAfter(Instant.EPOCH))
                .as("%s, until %s", client, moved)
                .isEmpty());
    Await.until(() -> assertThat(Stack.signals(vpc, old)).contains("maindb-departure CONTINUE"));
    assertThat(old.attempt("systemctl is-active ec2cluster-pooler").exitCode()).isNotZero();
    old.cutPower();
    Instant gone = Instant.now();
    Await.until(
        () -> assertThat(writers.values()).allMatch(one -> one.firstWriteAfter(gone).isPresent()));
    awaitSteadyWrites();
  }

  /** Our driver takes the server's port from the agents, so it never uses the pooler. */
  private Host startThroughThePooler() throws Exception {
    return start(
        Client.postgres().stream().filter(client -> client != Client.OUR_DRIVER).toList(),
        Client.Mode.DEFAULTS,
        6432);
  }
}
