package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;

/**
 * Hosts that are one cluster of Postgres or Redis, as its operator sees it.
 *
 * @param name the cluster's name
 */
record Cluster(Vpc vpc, Engine engine, String name, List<Host> nodes) {
  String primaryName() {
    return "primary.%s.%s".formatted(name, Vpc.ZONE);
  }

  /** The node that the primary's name leads to. */
  Host primary() {
    List<Host> named = vpc.resolve(primaryName());
    assertThat(named).as(primaryName()).hasSize(1);
    return named.get(0);
  }

  List<Host> nodesBut(Host one) {
    return nodes.stream().filter(node -> !node.equals(one)).toList();
  }

  /** Waits until the name leads to another node than these, and returns it. */
  Host awaitSuccessorOf(Host... old) {
    Await.until(() -> assertThat(primary()).isNotIn(List.of(old)));
    return primary();
  }

  /** Waits until {@code failover show} says that somebody would take over; returns the primary. */
  Host awaitFailover() {
    Await.until(() -> primary().run("ec2cluster failover show"));
    return primary();
  }

  /** Waits until all other nodes follow the primary and could take over; returns the primary. */
  Host awaitAll() {
    Await.until(
        () -> {
          assertThat(agent(primary(), "metrics"))
              .containsPattern("(?m)^ec2cluster_failover_candidates\\S* " + (nodes.size() - 1));
          nodesBut(primary()).forEach(replica -> agent(replica, "replica"));
          nodes.forEach(node -> node.run("systemctl is-active ec2cluster-init.service"));
          primary().run("ec2cluster status && ec2cluster failover show");
        });
    return primary();
  }

  private static String agent(Host node, String path) {
    return node.run("curl -sS --fail-with-body --max-time 5 http://127.0.0.1:8008/" + path);
  }

  /** Adds lines to the configuration of all nodes. Their agents start again with it. */
  void configure(String lines) {
    Await.each(
        nodes,
        node -> {
          node.write("/root/more.yaml", lines);
          node.run("cat /root/more.yaml >>" + Manual.CONFIGURATION);
        });
  }

  /** Kills a node's server, as the kernel does when memory is short. */
  void killServer(Host node) {
    node.run("kill -9 $(systemctl show --property=MainPID --value %s)".formatted(engine.unit));
  }
}
