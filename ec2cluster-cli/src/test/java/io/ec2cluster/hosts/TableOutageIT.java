package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.ec2cluster.hosts.AwsGateway.Service;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/**
 * The template's cluster in three Availability Zones, with its role in a table that is out of
 * reach.
 */
@OnHosts
class TableOutageIT {
  private static final String SERVES = "curl -fs localhost:8008/primary";

  @Test
  void thePrimaryGoesOnAndAPersonCanReplaceIt() throws IOException, InterruptedException {
    try (Vpc vpc = new Vpc("table-outage")) {
      vpc.spreadOverZones();
      Engine engine = Engine.POSTGRES;
      Cluster cluster =
          new Cluster(
              vpc,
              engine,
              Stack.NAME,
              Stack.of(vpc, engine, Program.deb()).launch(engine.dataFolder));
      try (Application application =
          new Application(cluster, vpc.launch("application"), Stack.APPLICATION_PASSWORD)) {
        // On a busy machine an agent can need 20 s to start.
        cluster.configure("failover-after: 40s\n");
        Await.until(() ->
            assertThat(Iterables.getLast(vpc.gateway().heartbeats()).request())
                .contains("seconded", "PT40S"));
        Host primary = cluster.awaitAll();
        Host lost = cluster.nodesBut(primary).get(0);
        Host survivor = cluster.nodesBut(primary).get(1);
        String server = "systemctl show --property=MainPID " + engine.unit;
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
}
