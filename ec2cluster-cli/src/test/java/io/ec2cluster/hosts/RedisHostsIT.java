package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What only systemd and Debian's unit can show: Redis through stops, crashes and boots. */
@OnHosts
@Timeout(900)
class RedisHostsIT {
  private static final String CONFIGURATION =
      """
      cluster: maindb
      engine: redis
      cloud: aws
      failover: automatic
      agent: {listen: "0.0.0.0:8008", open-to-network: true}
      dns:
        zone-id: %s
        primary-name: primary.maindb.%2$s
        replica-name: replica.maindb.%2$s
        target: local-ipv4
      redis: {tls: false, settings: {appendonly: "no"}}
      """
          .formatted(Vpc.ZONE_ID, Vpc.ZONE);

  final Vpc vpc = new Vpc(getClass().getSimpleName());

  /** The name of the server's package and unit. */
  String server() {
    return "redis-server";
  }

  @AfterEach
  void endHosts() throws IOException {
    vpc.close();
  }

  @Test
  void keysOutlastARestartACrashAndALossOfPowerEverywhere() {
    Cluster cluster = found();
    Host first = cluster.awaitAll();
    Host second = cluster.nodesBut(first).get(0);

    stopIsNoCrash(cluster, first);
    crashEndsInATakeover(cluster, first, second);
    replicaWithTheNewerSnapshotIsNamed(cluster, second, first);
    acceptedLossPassesTheGuard(first, second);
  }

  private Cluster found() {
    List<Host> nodes = List.of(vpc.launch("node1"), vpc.launch("node2"));
    Await.each(
        nodes,
        node -> {
          node.upload(Program.deb(), "/srv/ec2cluster.deb");
          node.run("apt-get -qq update; apt-get -qq install /srv/ec2cluster.deb " + server());
          node.write(Manual.CONFIGURATION, CONFIGURATION);
          node.writeSecret("/etc/ec2cluster/redis.password", "secret");
        });
    nodes.forEach(ClassArchive::install);
    Await.until(() -> nodes.get(0).run("ec2cluster coordination create"));
    Await.each(nodes, node -> node.run("systemctl enable --now ec2cluster-init ec2cluster-agent"));
    return new Cluster(vpc, Engine.REDIS, "maindb", nodes);
  }

  private void stopIsNoCrash(Cluster cluster, Host primary) {
    redis(primary, "SET stopped 1");
    primary.run("systemctl stop " + server());
    Await.until(
        () -> assertThat(primary.attempt("ec2cluster failover show").exitCode()).isEqualTo(10));
    primary.run("sleep 5; systemctl start " + server());

    assertThat(cluster.awaitAll()).isEqualTo(primary);
    assertThat(redis(primary, "DBSIZE")).isEqualTo("1");
  }

  private void crashEndsInATakeover(Cluster cluster, Host primary, Host replica) {
    redis(primary, "SET crashed 1");
    awaitKeys(replica, 2);
    primary.run("systemctl kill --kill-whom=main --signal=KILL " + server());

    assertThat(cluster.awaitSuccessorOf(primary)).isEqualTo(replica);
    cluster.awaitAll();
    awaitKeys(primary, 2);
  }

  private void replicaWithTheNewerSnapshotIsNamed(Cluster cluster, Host primary, Host replica) {
    primary.run("ec2cluster failover pause");
    redis(primary, "SAVE");
    redis(primary, "SET unpowered 1");
    awaitKeys(replica, 3);
    redis(replica, "SAVE");
    Await.each(cluster.nodes(), Host::cutPower);
    Await.each(cluster.nodes(), Host::boot);

    Await.until(() ->
        assertThat(primary.run("journalctl -b -u ec2cluster-init"))
            .contains("'ec2cluster promote' on " + replica.instanceId()));
    assertThat(primary.run("journalctl -b -u " + server())).contains("older than its replicas'");
    Await.until(() -> primary.run("ec2cluster lease release"));
    Await.until(() -> replica.run("ec2cluster promote"));
    awaitKeys(primary, 3);
    assertThat(cluster.primary()).isEqualTo(replica);
  }

  private void acceptedLossPassesTheGuard(Host primary, Host replica) {
    // Outside of the pool, the replica is known only because it is connected.
    Await.until(() -> replica.run("systemctl is-active ec2cluster-init"));
    Await.until(() -> replica.run("ec2cluster pool leave --allow-empty"));
    primary.run("systemctl stop ec2cluster-agent ec2cluster-init; ec2cluster pool check");
    redis(primary, "SAVE");
    redis(primary, "SET lost 1");
    awaitKeys(replica, 4);
    primary.run("systemctl kill --signal=KILL " + server());
    assertThat(primary.attempt("ec2cluster init").exitCode()).isEqualTo(3);

    primary.run("ec2cluster init --accept-data-loss");

    awaitKeys(replica, 3);
  }

  private static void awaitKeys(Host node, int keys) {
    Await.until(() -> assertThat(redis(node, "DBSIZE")).isEqualTo(String.valueOf(keys)));
  }

  /** A former primary listens at its side port for a while. */
  private static String redis(Host node, String request) {
    return node.run(
        "port=6379; redis-cli PING >/dev/null 2>&1 || port=7379; REDISCLI_AUTH=secret redis-cli -e -p $port "
            + request);
  }
}
