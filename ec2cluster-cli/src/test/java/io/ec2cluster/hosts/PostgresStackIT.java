package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.ec2cluster.hosts.AwsGateway.Service;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/**
 * The template's cluster in three Availability Zones. The tests share the stack, because founding
 * it takes longer than most of them, and each leaves it whole.
 */
@OnHosts
@Timeout(1500)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PostgresStackIT {
  private static final Engine ENGINE = Engine.POSTGRES;
  private static final String SERVES = "curl -fs localhost:8008/primary";

  /** Without the drop-in's signal, only some of these stops hang. */
  private static final int ROUNDS = 40;

  private Vpc vpc;
  private Cluster cluster;

  @BeforeAll
  void found() throws IOException, InterruptedException {
    vpc = new Vpc("postgres-stack");
    vpc.spreadOverZones();
    Stack stack = Stack.of(vpc, ENGINE, Program.deb());
    cluster = new Cluster(vpc, ENGINE, Stack.NAME, stack.launch(ENGINE.dataFolder));
    // On a busy machine an agent can need 20 s to start.
    cluster.configure("failover-after: 40s\n");
    Await.until(() ->
        assertThat(Iterables.getLast(vpc.gateway().heartbeats()).request())
            .contains("seconded", "PT40S"));
  }

  @AfterAll
  void delete() throws IOException {
    vpc.close();
  }

  /** As in a reboot right after a handover. It comes first, while no log has a crash. */
  @Test
  @Order(1)
  void aReplicaWithClientsStopsWhileItsUnitStillStarts() {
    Host replica = cluster.nodesBut(cluster.awaitAll()).get(0);
    replica.run("systemctl stop ec2cluster-agent; systemctl stop " + ENGINE.unit);

    for (int round = 0; round < ROUNDS; round++) {
      replica.run(
          """
          cd /; systemctl reset-failed; systemctl --no-block start %1$s
          until pg_isready -q; do sleep 0.05; done
          echo 'SELECT 1' | runuser -u postgres -- pgbench -nf - -c 4 -R 100 -T 20 &
          sleep 0.3; timeout 30 systemctl stop %1$s
          """
              .formatted(ENGINE.unit));
    }

    assertThat(replica.run("grep -rh 'shut *down' /var/log/postgresql"))
        .contains("received smart shutdown request")
        .doesNotContain("abnormal");
    replica.run("systemctl start %s ec2cluster-agent".formatted(ENGINE.unit));
    cluster.awaitAll();
  }

  @Test
  void whileTheTableIsOutOfReachThePrimaryGoesOnAndAPersonCanReplaceIt() {
    try (Application application =
        new Application(cluster, vpc.launch("application"), Stack.APPLICATION_PASSWORD)) {
      Host primary = cluster.awaitAll();
      Host lost = cluster.nodesBut(primary).get(0);
      Host survivor = cluster.nodesBut(primary).get(1);
      String server = "systemctl show --property=MainPID " + ENGINE.unit;
      String before = primary.run(server);

      // The zone with the only NAT gateway is lost.
      Runnable tableIsBack = vpc.gateway().silence(Service.DYNAMODB);
      Runnable zoneIsBack = vpc.gateway().silence(Service.ROUTE_53);
      lost.cutPower();
      primary.run("systemctl kill --kill-whom=main --signal=KILL ec2cluster-agent.service");
      Await.until(() -> primary.run(SERVES));
      primary.run("for i in $(seq 60); do sleep 1; %s || exit 1; done".formatted(SERVES));
      primary.run("systemctl restart --no-block ec2cluster-agent.service; sleep 50");
      Await.until(() -> primary.run(SERVES));
      application.awaitWriteTo(primary);
      assertThat(primary.run(server)).isEqualTo(before);

      zoneIsBack.run();
      primary.cutPower();
      survivor.run("ec2cluster lease move --to zone --force");
      Await.until(() -> survivor.run("ec2cluster promote --force"));
      application.awaitWriteTo(survivor);

      // The item still names the old primary, and without Route 53 nobody can correct it.
      Runnable zoneIsBackAgain = vpc.gateway().silence(Service.ROUTE_53);
      vpc.network().cut(survivor.address(), Network.GATEWAY);
      tableIsBack.run();
      primary.boot();
      Await.until(
          () -> primary.run("journalctl -b -u ec2cluster-init.service | grep 'serves writers'"));
      zoneIsBackAgain.run();
      Await.until(() -> primary.run("curl -fs localhost:8008/replica"));
      vpc.network().repair(survivor.address(), Network.GATEWAY);
      lost.boot();
      Await.until(() -> survivor.run("ec2cluster lease move --to table"));
      assertThat(cluster.awaitAll()).isEqualTo(survivor);
      application.assertNeverTwoWriters();
    }
  }
}
