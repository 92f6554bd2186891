package io.ec2cluster.hosts;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.MoreCollectors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Three nodes for the benchmarks, run by ec2cluster or by a peer.
 *
 * @param client the application's host, with HAProxy
 * @param whole waits until both replicas could take over, and returns the primary
 * @param handover the command on the primary that moves its role
 * @param status the command that lists the members
 * @param unit what manages the server
 */
record Contender(
    String name,
    Cluster cluster,
    Host client,
    Supplier<Host> whole,
    String handover,
    String status,
    String unit) {
  private static final String PASSWORD = Stack.APPLICATION_PASSWORD;

  /** From the template, with more lines in the configuration. */
  static Contender ec2cluster(Vpc vpc, Engine engine, String more)
      throws IOException, InterruptedException {
    Stack stack = Stack.of(vpc, engine, Program.deb(), Stack.pooled(engine));
    Cluster cluster = new Cluster(vpc, engine, Stack.NAME, stack.launch(engine.dataFolder));
    if (!more.isEmpty()) {
      cluster.configure(more + "\n");
    }

    Host client = vpc.launch("application");
    proxy(client, cluster, 8008, "option httpchk OPTIONS /primary");
    return new Contender(
        ("ec2cluster " + more).strip(),
        cluster,
        client,
        cluster::awaitAll,
        "ec2cluster handover",
        "ec2cluster status",
        "ec2cluster-agent.service");
  }

  /**
   * Debian's Patroni, or the wheel that {@code ec2cluster.test.patroni} names. Its etcd is on the
   * client.
   *
   * @param timeouts keys of its dynamic configuration; empty for its defaults
   */
  static Contender patroni(Vpc vpc, String timeouts) {
    Cluster cluster = launch(vpc, Engine.POSTGRES, "patroni");
    Host client = vpc.launch("patroni-client");
    client.write(
        "/etc/default/etcd",
        "ETCD_LISTEN_CLIENT_URLS=http://%1$s:2379\nETCD_ADVERTISE_CLIENT_URLS=http://%1$s:2379\n"
            .formatted(client.address()));
    client.run(
        "apt-get -qq update; apt-get -qq -o Dpkg::Options::=--force-confold install etcd-server");
    Await.each(cluster.nodes(), node -> startPatroni(node, client, timeouts));
    String patronictl = "patronictl -c /etc/patroni/config.yml ";
    Supplier<Host> whole =
        () ->
            awaitPrimary(
                cluster,
                "cd /; curl -fs localhost:8008/primary; [ $(runuser -u postgres -- psql -XAtc \"SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'\") = 2 ]; [ $(curl -s localhost:8008/cluster | grep -o '\"lag\": [0-9]' | wc -l) = 2 ]");
    whole
        .get()
        .run(
            "cd /; runuser -u postgres -- psql -c \"CREATE USER app PASSWORD '%s'\" -c 'CREATE DATABASE app OWNER app'"
                .formatted(PASSWORD));
    proxy(client, cluster, 8008, "option httpchk OPTIONS /primary");
    return new Contender(
        ("Patroni " + timeouts).strip(),
        cluster,
        client,
        whole,
        patronictl + "switchover --force | grep Successfully",
        patronictl + "list",
        "patroni.service");
  }

  private static void startPatroni(Host node, Host etcd, String timeouts) {
    node.run(
        "apt-get -qq update; apt-get -qq install postgresql python3-etcd patroni; pg_dropcluster --stop "
            + Debian.CHOSEN.postgres
            + " main");
    String wheel = System.getProperty("ec2cluster.test.patroni", "");
    if (!wheel.isEmpty()) {
      node.upload(Path.of(wheel), "/root/patroni.zip");
      node.run(
          "cd /usr/lib/python3/dist-packages; rm -r patroni; unzip -q /root/patroni.zip 'patroni/*'");
    }
    node.write(
        "/etc/patroni/config.yml",
        """
        scope: maindb
        name: %1$s
        restapi: {listen: "0.0.0.0:8008", connect_address: "%2$s:8008"}
        etcd3: {host: "%3$s:2379"}
        bootstrap:
          dcs: {postgresql: {use_pg_rewind: true}, %5$s}
          initdb: [data-checksums]
        postgresql:
          listen: "0.0.0.0:5432"
          connect_address: "%2$s:5432"
          data_dir: /var/lib/postgresql/patroni
          bin_dir: /usr/lib/postgresql/%4$s/bin
          pg_hba: [local all all peer, host all all all scram-sha-256, host replication all all scram-sha-256]
          authentication:
            superuser: {username: postgres, password: of-members}
            replication: {username: replicator, password: of-members}
        """
            .formatted(node, node.address(), etcd.address(), Debian.CHOSEN.postgres, timeouts));
    node.run("systemctl enable --now patroni.service");
  }

  /** Debian's Sentinel on each node, which takes a server for dead after so many seconds. */
  static Contender sentinel(Vpc vpc, int seconds) {
    Cluster cluster = launch(vpc, Engine.REDIS, "sentinel");
    Host first = cluster.nodes().get(0);
    Await.each(cluster.nodes(), node -> startSentinel(node, first, seconds));
    Host client = vpc.launch("sentinel-client");
    proxy(
        client,
        cluster,
        6379,
        "option tcp-check\ntcp-check send INFO\\ replication\\r\\n\ntcp-check expect string role:master");
    Supplier<Host> whole =
        () ->
            awaitPrimary(
                cluster,
                "[ $(redis-cli info replication | grep -c state=online) = 2 ]; [ $(redis-cli -p 26379 sentinel replicas maindb | grep -cx slave) = 4 ]; redis-cli -p 26379 sentinel ckquorum maindb | grep 'OK 3'");
    return new Contender(
        "Sentinel " + seconds + " s", cluster, client, whole, "", "", "redis-sentinel.service");
  }

  private static void startSentinel(Host node, Host first, int seconds) {
    node.run(
        "apt-get -qq update; apt-get -qq install redis-server redis-sentinel; systemctl stop redis-sentinel");
    String open = "bind 0.0.0.0\nprotected-mode no\n";
    node.write(
        "/root/redis.conf",
        open
            + "user app on >%s ~* +@all\n".formatted(PASSWORD)
            + (node.equals(first) ? "" : "replicaof %s 6379\n".formatted(first.address())));
    node.write(
        "/root/sentinel.conf",
        open
            + """
            dir /var/lib/redis
            sentinel monitor maindb %s 6379 2
            sentinel down-after-milliseconds maindb %d
            """
                .formatted(first.address(), seconds * 1000));
    node.run(
        """
        cat /root/redis.conf >>/etc/redis/redis.conf
        cat /root/sentinel.conf >/etc/redis/sentinel.conf
        systemctl enable redis-server redis-sentinel
        systemctl restart redis-server redis-sentinel
        """);
  }

  private static Cluster launch(Vpc vpc, Engine engine, String name) {
    List<Host> nodes = Stream.of(1, 2, 3).map(number -> vpc.launch(name + number)).toList();
    return new Cluster(vpc, engine, name, nodes);
  }

  private static Host awaitPrimary(Cluster cluster, String isWhole) {
    Supplier<Stream<Host>> found =
        () -> cluster.nodes().stream().filter(node -> node.attempt(isWhole).succeeded());
    Await.until(() -> assertThat(found.get()).as(isWhole).hasSize(1));
    return found.get().collect(MoreCollectors.onlyElement());
  }

  private static void proxy(Host client, Cluster cluster, int checkPort, String check) {
    int port = cluster.engine() == Engine.POSTGRES ? 5432 : 6379;
    client.run("apt-get -qq update; apt-get -qq install haproxy");
    client.write(
        "/etc/haproxy/haproxy.cfg",
        """
        defaults
        mode tcp
        timeout connect 100ms
        timeout check 1s
        timeout client 1h
        timeout server 1h
        retries 0
        listen writers
        bind 127.0.0.1:%d
        %s
        default-server inter 100ms fall 2 rise 1 on-marked-down shutdown-sessions check port %d
        %s
        """
            .formatted(
                port,
                check,
                checkPort,
                cluster.nodes().stream()
                    .map(node -> "server %s %s:%d".formatted(node, node.address(), port))
                    .collect(joining("\n"))));
    client.run("systemctl restart haproxy");
  }

  /** Starts an application that needs no proxy. */
  Application writeDirectly() {
    return Application.direct(cluster, client, PASSWORD, whole.get());
  }

  /** Starts the application behind HAProxy. */
  Application write() {
    return Application.behindProxy(cluster, client, PASSWORD);
  }
}
