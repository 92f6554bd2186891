package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.testing.standin.Sample;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import software.amazon.awssdk.services.ec2.Ec2Client;

/** Three nodes from the template, whose application does not notice planned work. */
@OnHosts
@Timeout(3000)
class PlannedWorkIT {
  private static final int HANDOVERS = Sample.EXHAUSTIVE ? 10 : 2;

  @Test
  void pgbenchRunsThroughAChangeOfSharedBuffersAndHandovers()
      throws IOException, InterruptedException {
    try (Vpc vpc = new Vpc("planned-work")) {
      Stack stack = Stack.of(vpc, Engine.POSTGRES, Program.deb(), Stack.pooled(Engine.POSTGRES));
      Cluster cluster =
          new Cluster(vpc, Engine.POSTGRES, Stack.NAME, stack.launch(Engine.POSTGRES.dataFolder));
      PooledLoad load = new PooledLoad(cluster, vpc.launch("application"));
      String recipe = Manual.section("operate/maintenance.md", "A new minor version").get(0).text();
      Duration longest =
          load.during(() -> {
            changeSettings(cluster);
            upgrade(cluster, recipe);
            for (int round = 0; round < HANDOVERS; round++) {
              Host primary = cluster.awaitAll();
              // In turn on the primary, and by a request from a replica.
              (round % 2 == 0 ? primary : cluster.nodesBut(primary).get(round / 2 % 2))
                  .run("ec2cluster handover");
              cluster.awaitSuccessorOf(primary);
            }
          });
      System.out.println("the longest transaction: " + longest);
      assertThat(cluster.awaitAll().run("ec2cluster --output json lease show"))
          .contains("\"epoch\" : " + (3 + HANDOVERS) + ",");
      workWithoutAReplica(vpc, cluster);
    }
  }

  /** A stopped instance stays in the pool, and its agent and PgBouncer are silent. */
  private static void workWithoutAReplica(Vpc vpc, Cluster cluster) {
    Host primary = cluster.awaitAll();
    Host stopped = cluster.nodesBut(primary).get(0);
    stopped.cutPower();
    try (Ec2Client ec2 = vpc.client(Ec2Client.builder())) {
      ec2.stopInstances(request -> request.instanceIds(stopped.instanceId()));
    }
    // A handover names it only while it is in the pool, from which the agent soon removes it.
    for (String command : List.of("handover", "restart --all --pending")) {
      assertThat(primary.run("ec2cluster " + command + " 2>&1"))
          .contains(stopped.instanceId() + " is left out");
    }
  }

  private static void changeSettings(Cluster cluster) {
    Host primary = cluster.awaitAll();
    String edit =
        "sed -i -e '/^postgres:/a\\  settings: {wal_buffers: 6MB, work_mem: 5MB}' -e '/^dns:/a\\  replica-ttl: 5s' ";
    Await.each(cluster.nodes(), node -> node.run(edit + Manual.CONFIGURATION));
    primary.run("systemctl reload ec2cluster-agent");
    assertThat(show(primary, "work_mem")).isEqualTo("5MB");
    Await.until(() ->
        assertThat(primary.run("ec2cluster status").lines())
            .filteredOn(line -> line.endsWith("waits for a restart: wal_buffers"))
            .hasSize(3));
    cluster.nodesBut(primary).get(0).run("ec2cluster restart --all --pending");
    cluster.nodes().forEach(node -> assertThat(show(node, "wal_buffers")).isEqualTo("6MB"));
    // As a package replaces it.
    primary.run("cd /usr/lib/postgresql/*/bin; cp -p postgres new; mv new postgres");
    assertThat(primary.run("ec2cluster status")).contains("waits for a restart: upgrade");
    primary.run("ec2cluster restart --pending");
    assertThat(primary.run("ec2cluster status")).doesNotContain("waits for a restart");
  }

  /** By the manual, with the same package again. */
  private static void upgrade(Cluster cluster, String recipe) {
    Host primary = cluster.awaitAll();
    Await.each(
        cluster.nodes(), node -> node.run(recipe.replace("--only-upgrade", "--reinstall --yes")));
    assertThat(primary.run("ec2cluster status")).contains("waits for a restart: upgrade");
    primary.run("ec2cluster restart --all --pending");
    assertThat(primary.run("ec2cluster status")).doesNotContain("waits for a restart");
  }

  private static String show(Host node, String setting) {
    return node.run("cd /; runuser -u postgres -- psql -XAtc 'SHOW " + setting + "'");
  }
}
