package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What is no member: the manual's Spring Boot application, and the command on its host. */
@OnHosts
@Tag("examples")
@Timeout(1800)
class OutsideIT {
  @Test
  void theApplicationKeepsWritingUntilAllFirstNodesAreGone()
      throws IOException, InterruptedException {
    try (Vpc vpc = new Vpc("outside")) {
      Map<String, String> parameters = Map.of("InstanceCount", "2", "ClientsReachAgents", "yes");
      Stack stack = Stack.of(vpc, Engine.POSTGRES, Program.deb(), parameters);
      Cluster cluster =
          new Cluster(vpc, Engine.POSTGRES, Stack.NAME, stack.launch(Engine.POSTGRES.dataFolder));
      Host home = vpc.launch("shop");
      Shop.install(home);
      Host first = cluster.awaitAll();
      Shop shop = new Shop(home, "");
      configure(home);
      Await.until(() ->
          assertThat(home.attempt("ec2cluster status && ec2cluster failover").toString())
              .contains("no member", "healthy", "would take over after")
              .doesNotContain(home.instanceId()));

      first.cutPower();
      Host second = cluster.awaitSuccessorOf(first);
      shop.awaitOrderAt(second);

      stack.terminate(first);
      Host fresh = stack.launch(Engine.POSTGRES.dataFolder).get(0);
      Await.until(() -> fresh.run("curl -fsS http://127.0.0.1:8008/failover"));
      Instant beforeHandover = Instant.now();
      second.run("ec2cluster handover --to " + fresh.instanceId());
      shop.awaitOrderAt(fresh);
      cluster.nodes().forEach(Host::cutPower);
      fresh.run(
          "sudo -iu postgres psql -c \"select pg_terminate_backend(pid) from pg_stat_activity where usename = 'app'\"");
      shop.awaitOrderAfter(Instant.now());

      List<String> stored = shop.ordersSince(beforeHandover);
      assertThat(fresh.run("sudo -iu postgres psql -At -c 'select id from orders' app").lines())
          .containsAll(stored);
    }
  }

  private static void configure(Host home) {
    home.write(
        Manual.CONFIGURATION,
        """
        cluster: maindb
        engine: postgres
        dns: {zone-id: %s, primary-name: primary.maindb.%2$s, replica-name: replica.maindb.%2$s}
        """
            .formatted(Vpc.ZONE_ID, Vpc.ZONE));
  }
}
