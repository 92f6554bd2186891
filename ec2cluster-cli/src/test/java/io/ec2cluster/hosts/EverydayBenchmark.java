package io.ec2cluster.hosts;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * An idle node, {@code status} and {@code handover} beside Patroni: see
 * docs/reference/benchmarks.md. It runs only by its name.
 */
@OnHosts
@Timeout(value = 3, unit = TimeUnit.HOURS)
class EverydayBenchmark {
  private static final int ROUNDS = Integer.getInteger("ec2cluster.test.rounds", 10);

  /** The jar in a built checkout of another version, whose idle nodes are measured too. */
  private static final String EARLIER = System.getProperty("ec2cluster.test.earlier-jar", "");

  private static final String AWAIT_STREAMING =
      "until pgrep -f '^postgres: .*walreceiver streaming' >/dev/null; do sleep 0.05; done";

  /** Our new primary soon takes a backup, which must not slow the peer down. */
  private static final String AWAIT_BACKUP =
      "for i in $(seq 60); do journalctl -u ec2cluster-agent --since @%d -g 'backup now:' && break; sleep 0.5; done";

  private static final String KILOBYTES =
      "awk '/^Rss:/ { print $2 }' /proc/$(systemctl show -P MainPID %s)/smaps_rollup";

  private final Vpc vpc = new Vpc("benchmark-everyday");
  private final Figures figures = new Figures();
  private final List<Contender> both = new ArrayList<>();
  private final List<Cluster> earlier = new ArrayList<>();
  private final Random random = new Random(1);

  @BeforeEach
  void boot() throws IOException, InterruptedException {
    if (!EARLIER.isEmpty()) {
      bootEarlier(Path.of(EARLIER));
    }
    both.add(Contender.ec2cluster(vpc, Engine.POSTGRES, ""));
    proxies("stop");
    both.add(Contender.patroni(vpc, ""));
    proxies("stop");
  }

  private void bootEarlier(Path jar) throws IOException, InterruptedException {
    Stack stack =
        Stack.of(vpc, Engine.POSTGRES, jar, Map.of("ClusterName", "earlier", "Pooler", "yes"));
    earlier.add(
        new Cluster(vpc, Engine.POSTGRES, "earlier", stack.launch(Engine.POSTGRES.dataFolder)));
  }

  @AfterEach
  void end() throws IOException {
    figures.print();
    vpc.close();
  }

  @Test
  void besidePatroni() throws InterruptedException {
    // An agent gets cheaper as Java compiles it, so none may have a head start.
    Stream.concat(earlier.stream(), Stream.of(both.get(0).cluster()))
        .flatMap(cluster -> cluster.nodes().stream())
        .forEach(node -> node.run("systemctl restart ec2cluster-agent.service"));
    TimeUnit.SECONDS.sleep(Long.getLong("ec2cluster.test.warm-up", 600));
    idle(Duration.ofSeconds(Long.getLong("ec2cluster.test.idle", 360)));
    earlier.forEach(cluster -> cluster.nodes().forEach(Host::cutPower));
    status("s for status");
    handovers(ROUNDS, false);
    status("s for status after the handovers");
    figures.print();
    handovers(Integer.getInteger("ec2cluster.test.proxied-rounds", ROUNDS), true);
  }

  private void idle(Duration length) throws InterruptedException {
    Map<Host, String> nodes = new LinkedHashMap<>();
    earlier.forEach(cluster -> name(nodes, "earlier", cluster, cluster.awaitAll()));
    for (Contender one : both) {
      Host primary = one.whole().get();
      name(nodes, one.name(), one.cluster(), primary);
      figures.put(
          one.name() + ", MB of the primary's agent",
          Long.parseLong(primary.run(KILOBYTES.formatted(one.unit()))) * 1024 / 1e6);
    }
    Map<Host, Duration> before = new LinkedHashMap<>();
    long begun = System.nanoTime();
    nodes.keySet().forEach(node -> before.put(node, node.processorTime()));
    TimeUnit.SECONDS.sleep(length.toSeconds());
    long elapsed = System.nanoTime() - begun;
    before.forEach((node, used) ->
        figures.put(
            nodes.get(node) + ", % of a core",
            100.0 * node.processorTime().minus(used).toNanos() / elapsed));
  }

  private static void name(Map<Host, String> nodes, String tool, Cluster cluster, Host primary) {
    cluster
        .nodes()
        .forEach(node ->
            nodes.put(node, tool + (node.equals(primary) ? ", idle primary" : ", idle replica")));
  }

  private void status(String figure) {
    List<Host> primaries = both.stream().map(one -> one.whole().get()).toList();
    for (int round = 0; round < ROUNDS; round++) {
      for (Contender one : both) {
        figures.put(
            one.name() + ", " + figure, seconds(primaries.get(both.indexOf(one)), one.status()));
      }
    }
  }

  /**
   * With HAProxy a direct client writes too, which tells the proxy's delay from the load of its
   * checks.
   */
  private void handovers(int rounds, boolean proxied) throws InterruptedException {
    proxies(proxied ? "start" : "stop");
    Map<Contender, Map<String, Application>> clients = new LinkedHashMap<>();
    for (Contender one : both) {
      Application direct = one.writeDirectly();
      clients.put(
          one,
          proxied ? Map.of("direct", direct, "proxied", one.write()) : Map.of("direct", direct));
    }
    for (int round = 0; round < rounds; round++) {
      for (var one : clients.entrySet()) {
        handOver(
            one.getKey(), one.getKey().name() + (proxied ? " with HAProxy" : ""), one.getValue());
      }
    }
    clients.values().forEach(each -> each.values().forEach(Application::close));
    clients.values().forEach(each -> each.values().forEach(Application::assertNeverTwoWriters));
    proxies("stop");
  }

  private void handOver(Contender one, String name, Map<String, Application> clients)
      throws InterruptedException {
    Host primary = one.whole().get();
    // Everybody's heartbeats are somewhere in their interval.
    TimeUnit.MILLISECONDS.sleep(1000 + random.nextInt(2000));
    long since = Instant.now().getEpochSecond();
    long begun = System.nanoTime();
    figures.put(
        name + ", s for the whole handover",
        seconds(primary, one.handover() + "; " + AWAIT_STREAMING));
    clients.forEach((kind, client) ->
        figures.put(name + ", s without " + kind + " writes", client.longestBreakSince(begun)));
    if (one.equals(both.get(0))) {
      one.cluster().primary().run(AWAIT_BACKUP.formatted(since));
    }
  }

  /** Timed on the host, without the way into it. */
  private static double seconds(Host host, String script) {
    String output = host.run("TIMEFORMAT=%R; time { " + script + "; }");
    return Double.parseDouble(output.substring(output.lastIndexOf('\n') + 1));
  }

  private void proxies(String verb) {
    both.forEach(one -> one.client().run("systemctl " + verb + " haproxy"));
  }
}
