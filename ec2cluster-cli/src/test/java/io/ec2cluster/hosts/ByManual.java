package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.ec2cluster.hosts.Manual.Block;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/**
 * Three hosts are set up as "Getting started" and the page of failover say, and then meet faults.
 * The tests share the cluster, and each leaves it whole.
 */
@OnHosts
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ByManual {
  /** The only setting beside the manual's: it lets a test hold a promotion up. */
  private static final String HOOK =
      """
      hooks:
        before-promote: [sh, -c, 'touch /run/promoting; while [ -e /run/hold ]; do sleep 0.1; done']
      """;

  private final Engine engine;
  private final String name;
  private Vpc vpc;
  private Block connection;
  private Host home;
  Cluster cluster;
  Application application;

  ByManual(Engine engine, String name) {
    this.engine = engine;
    this.name = name;
  }

  /** What happens while the reader writes the configuration. */
  void afterInstallation(Host node) {}

  @BeforeAll
  void followTheManual() throws IOException {
    vpc = new Vpc(engine.id + "-manual");
    List<Host> nodes = List.of(vpc.launch("node1"), vpc.launch("node2"), vpc.launch("node3"));
    cluster = new Cluster(vpc, engine, name, nodes);
    home = vpc.launch("application");
    Manual manual = new Manual(nodes);
    String page = engine == Engine.POSTGRES ? "start/getting-started.md" : "engines/redis.md";
    List<Block> blocks = Manual.section(page, "Set up " + engine.title);
    manual.prepareNodes();
    manual.follow(blocks.subList(0, 1));
    Await.each(nodes, this::afterInstallation);
    // Failover comes later, as its page describes, so the role record has to be moved.
    // The templates' hosts and ShownCommandsIT have failover and backups from the start.
    String plain = blocks.get(1).text().replaceAll("(?m)^(failover|agent|backup): .*\n", "");
    manual.follow(List.of(new Block("yaml", plain)));
    manual.follow(blocks.subList(2, blocks.size() - 1));
    connection = Iterables.getLast(blocks);
    String authority = nodes.get(0).run("ec2cluster certificates authority");
    nodes.forEach(node -> node.write(Application.AUTHORITY, authority));
    home.write(Application.AUTHORITY, authority);
    application =
        new Application(cluster, home, nodes.get(0).run("cat /etc/ec2cluster/app.password"));

    nodes.get(0).run("ec2cluster coordination create");
    cluster.configure(
        Manual.section("operate/failover.md", "Automatic failover").get(0).text() + HOOK);
    Await.until(() -> nodes.get(0).run("ec2cluster lease move --to table"));
  }

  @AfterAll
  void end() throws IOException {
    vpc.close();
  }

  @Test
  void theApplicationConnectsAsTheManualSays() {
    Host primary = cluster.awaitAll();
    Await.until(() -> assertThat(vpc.lookUp(cluster.primaryName())).containsExactly(primary));

    assertThat(home.run("cd /root; " + connection.text())).containsPattern("(?m)^( app|OK)$");
    assertThat(cluster.primary().run(Manual.FAVOURED + "ec2cluster doctor"))
        .doesNotContainPattern(engine.id + " .* warning ");
  }

  @Test
  void aPrimaryThatIsCutOffStopsBeforeItIsReplaced() {
    Host first = cluster.awaitAll();
    application.writeBeside(first);

    first.isolate();

    application.awaitWriteTo(cluster.awaitSuccessorOf(first));
    first.reconnect();
    cluster.awaitAll();
    application.assertNeverTwoWriters();
  }

  /** Nor does the resolver answer meanwhile. */
  @Test
  void anOutageOfAwsStopsNobody() {
    Host primary = cluster.awaitAll();
    String server = "systemctl show --property=MainPID " + engine.unit;
    String before = primary.run(server);

    cluster.nodes().forEach(node -> vpc.network().cut(node.address(), Network.GATEWAY));
    // For longer than the agent remembers the pool, and then trusts its last probe.
    String answers =
        primary.run(
            "for i in $(seq 60); do sleep 1;"
                + " curl -so /dev/null -w '%{http_code}\\n' localhost:8008/primary; done");
    cluster.nodes().forEach(node -> vpc.network().repair(node.address(), Network.GATEWAY));

    assertThat(answers.lines()).as("what load balancers are told").hasSize(60).containsOnly("200");
    assertThat(cluster.awaitAll()).isEqualTo(primary);
    assertThat(primary.run(server)).isEqualTo(before);
  }

  @Test
  void aFormerPrimaryThatBootsWithoutAwsStaysDownUntilItCanAsk() {
    Host first = cluster.awaitAll();
    first.cutPower();
    Host second = cluster.awaitSuccessorOf(first);
    vpc.network().cut(first.address(), Network.GATEWAY);

    first.boot();

    Await.until(() ->
        first.run("journalctl -b -u %s | grep 'no instance metadata'".formatted(engine.unit)));
    assertThat(first.attempt("systemctl is-active " + engine.unit).succeeded()).isFalse();
    vpc.network().repair(first.address(), Network.GATEWAY);
    assertThat(cluster.awaitAll()).isEqualTo(second);
    application.assertNeverTwoWriters();
  }
}
