package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Debian's servers with the paths, names and units of Amazon Linux, RHEL and PGDG. The two nodes of
 * a cluster have different packages. No setting names a path.
 */
@OnHosts
@Timeout(900)
class RpmLayoutsIT {
  private static final String CONFIGURATION =
      """
      cluster: maindb
      engine: %1$s
      cloud: aws
      failover: automatic
      agent: {listen: "0.0.0.0:8008", open-to-network: true}
      dns:
        zone-id: %2$s
        primary-name: primary.maindb.%3$s
        replica-name: replica.maindb.%3$s
        target: local-ipv4
      %1$s: {password-file: /etc/ec2cluster/password, %4$s}
      """;
  private static final String OWN_UNITS = "ec2cluster-init ec2cluster-agent";

  /** A host, and the package whose layout it has. The unit has the package's name. */
  private record Node(Host host, String rpm) {}

  /** Commands for a host that store a word, and that succeed if it is stored. */
  private record Client(
      BiFunction<Node, String, String> write, BiFunction<Node, String, String> read) {}

  @Test
  @TurnOf(Engine.POSTGRES)
  void formerPostgresPrimaryReturnsAsAReplica() throws IOException {
    run(
        Engine.POSTGRES,
        "postgresql",
        "postgresql-15",
        new Client(
            (node, word) -> sql("CREATE TABLE " + word + " ()"),
            (node, word) -> sql("TABLE " + word)));
  }

  @Test
  @TurnOf(Engine.REDIS)
  void formerRedisPrimaryReturnsAsAReplica() throws IOException {
    run(
        Engine.REDIS,
        "redis6",
        "valkey",
        new Client(
            (node, word) -> redis(node, "SET " + word + " yes"),
            (node, word) -> redis(node, "GET " + word) + " | grep -x yes"));
  }

  private static void run(Engine engine, String oneRpm, String otherRpm, Client client)
      throws IOException {
    try (Vpc vpc = new Vpc(engine.id + "-rpm-layouts")) {
      // The layouts are made of its Postgres 15.
      vpc.use(Debian.BOOKWORM);
      List<Node> nodes =
          List.of(new Node(vpc.launch("node1"), oneRpm), new Node(vpc.launch("node2"), otherRpm));
      List<Host> hosts = nodes.stream().map(Node::host).toList();
      Await.each(hosts, host -> install(engine, nodes.get(hosts.indexOf(host))));
      Await.until(() -> hosts.get(0).run("ec2cluster coordination create"));
      Await.each(hosts, host -> host.run("systemctl enable --now --no-block " + OWN_UNITS));
      Cluster cluster = new Cluster(vpc, engine, "maindb", hosts);
      int primary = hosts.indexOf(cluster.awaitAll());
      Node first = nodes.get(primary);
      Node second = nodes.get(1 - primary);

      failOver(cluster, client, first, second, "one");
      failOver(cluster, client, second, first, "two");

      first.host().run("ec2cluster handover");
      assertThat(cluster.awaitAll()).isEqualTo(second.host());
      second.host().run(client.read().apply(second, "one_before"));
      for (Node node : nodes) {
        node.host().run("systemctl is-active " + node.rpm());
        assertThat(node.host().run("journalctl -b -u " + node.rpm()))
            .contains("Started")
            .doesNotContain("Failed with result");
      }
    }
  }

  private static void install(Engine engine, Node node) {
    Host host = node.host();
    host.upload(Program.deb(), "/srv/ec2cluster.deb");
    host.write("/root/rpm-layout.sh", Shell.resource("rpm-layout.sh"));
    host.run("apt-get -qq update; apt-get -qq install /srv/ec2cluster.deb");
    host.run("bash -e /root/rpm-layout.sh " + node.rpm());
    String plainText = engine == Engine.POSTGRES ? "sslmode: prefer" : "tls: false";
    host.write(
        Manual.CONFIGURATION, CONFIGURATION.formatted(engine.id, Vpc.ZONE_ID, Vpc.ZONE, plainText));
    host.writeSecret("/etc/ec2cluster/password", "secret");
  }

  /** The old primary boots without ec2cluster's own units, so that only the guard protects it. */
  private static void failOver(Cluster cluster, Client client, Node old, Node next, String word) {
    old.host().run("systemctl is-active " + old.rpm());
    old.host().run(client.write().apply(old, word + "_before"));
    Await.until(() -> next.host().run(client.read().apply(next, word + "_before")));
    old.host().run("systemctl disable " + OWN_UNITS);
    old.host().cutPower();
    assertThat(cluster.awaitSuccessorOf(old.host())).isEqualTo(next.host());
    Await.until(() -> next.host().run(client.write().apply(next, word + "_after")));

    old.host().boot();
    Await.until(() -> old.host().run("systemctl is-active multi-user.target"));
    String write = client.write().apply(old, word + "_split");
    assertThat(old.host().attempt(write).exitCode()).as("a write after the boot").isNotZero();
    assertThat(old.host().run("journalctl -b -u " + old.rpm())).contains("exec-condition");

    old.host().run("systemctl enable --now --no-block " + OWN_UNITS);
    assertThat(cluster.awaitAll()).isEqualTo(next.host());
    old.host().run("systemctl is-active " + old.rpm());
    Await.until(() -> old.host().run(client.read().apply(old, word + "_after")));
    assertThat(old.host().attempt(write).exitCode()).as("a write to the replica").isNotZero();
  }

  private static String sql(String statement) {
    return "cd /; PATH=$PATH:/usr/pgsql-15/bin runuser -u postgres -- psql -X -c '"
        + statement
        + "'";
  }

  private static String redis(Node node, String request) {
    return "REDISCLI_AUTH=secret " + node.rpm() + "-cli -e " + request;
  }
}
