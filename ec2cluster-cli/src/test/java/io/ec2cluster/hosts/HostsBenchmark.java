package io.ec2cluster.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.math.Quantiles;
import io.ec2cluster.e2e.postgres.QueryTimes;
import io.ec2cluster.hosts.AwsGateway.Heartbeat;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;

/** Speed and cost beside Patroni and Sentinel: see docs/benchmarks.md. It runs only by its name. */
@OnHosts
@Timeout(value = 3, unit = TimeUnit.HOURS)
class HostsBenchmark {
  private static final int ROUNDS = Integer.getInteger("ec2cluster.test.rounds", 20);
  private static final String SHORT = "failover-after: 5s";
  private static final String SESSIONS =
      "cd /; runuser -u postgres -- psql -XAtc 'SELECT sum(sessions) FROM pg_stat_database'";

  private static final String AWAIT_STREAMING =
      "until pgrep -f '^postgres: .*walreceiver streaming' >/dev/null; do sleep 0.05; done";

  private final ListMultimap<String, Double> figures = LinkedListMultimap.create();
  private final Random random = new Random(1);
  private Vpc vpc;

  @BeforeEach
  void begin(TestInfo test) {
    vpc = new Vpc("benchmark-" + test.getTestMethod().orElseThrow().getName());
    vpc.delayRoute53(Duration.ofMillis(300));
  }

  @AfterEach
  void end() throws IOException {
    figures
        .asMap()
        .forEach(
            (name, values) ->
                System.out.printf(
                    Locale.ROOT,
                    "%s: median %.2f, greatest %.2f, of %s%n",
                    name,
                    Quantiles.median().compute(values),
                    Collections.max(values),
                    values));
    vpc.close();
  }

  @Test
  void deadPostgresBesidePatroni() throws IOException, InterruptedException {
    losePower(List.of(Contender.ec2cluster(vpc, Engine.POSTGRES, ""), Contender.patroni(vpc, "")));
  }

  /** Patroni allows no shorter {@code ttl}. */
  @Test
  void deadPostgresWithShortTimeouts() throws IOException, InterruptedException {
    losePower(
        List.of(
            Contender.ec2cluster(vpc, Engine.POSTGRES, SHORT),
            Contender.patroni(vpc, "ttl: 20, loop_wait: 5, retry_timeout: 5")));
  }

  /** 30 s is the default in Redis's sentinel.conf. */
  @Test
  void deadRedisBesideSentinel() throws IOException, InterruptedException {
    losePower(List.of(Contender.ec2cluster(vpc, Engine.REDIS, ""), Contender.sentinel(vpc, 30)));
  }

  @Test
  void deadRedisWithShortTimeouts() throws IOException, InterruptedException {
    losePower(List.of(Contender.ec2cluster(vpc, Engine.REDIS, SHORT), Contender.sentinel(vpc, 5)));
  }

  /** In each round the primaries die one after the other, and then boot together. */
  private void losePower(List<Contender> contenders) throws InterruptedException {
    List<Application> applications = contenders.stream().map(Contender::write).toList();
    for (int round = 0; round < ROUNDS; round++) {
      List<Host> primaries = contenders.stream().map(one -> one.whole().get()).toList();
      for (int number = 0; number < contenders.size(); number++) {
        Contender contender = contenders.get(number);
        // Everybody's heartbeats are somewhere in their interval.
        MILLISECONDS.sleep(1000 + random.nextInt(5000));
        long begun = System.nanoTime();
        primaries.get(number).cutPower();
        note(contender, "s without writes", applications.get(number).longestBreakSince(begun));
      }
      Await.each(primaries, Host::boot);
    }
    applications.forEach(Application::assertNeverTwoWriters);
  }

  @Test
  void handoverBesidePatroni() throws IOException, InterruptedException {
    Contender ours = Contender.ec2cluster(vpc, Engine.POSTGRES, "");
    Contender peer = Contender.patroni(vpc, "");
    try (Application one = ours.write();
        Application other = peer.write()) {
      for (int round = 0; round < ROUNDS; round++) {
        Instant begun = handOver(ours, one);
        Host primary = ours.whole().get();
        for (Host replica : ours.cluster().nodesBut(primary)) {
          note(
              ours,
              "s from streaming until a replica may take over",
              Duration.between(streamsSince(replica, begun), namedSince(replica, primary)));
        }
        handOver(peer, other);
      }
    }
    List.of(ours, peer).forEach(one -> one.client().run("systemctl stop haproxy"));
    handOverBehindPgBouncer(ours);
  }

  /**
   * The same application twice, with HikariCP's defaults. pgjdbc needs timeouts to go on at all.
   */
  @Test
  void driverBesidePgjdbcsListOfHosts() throws IOException, InterruptedException {
    Stack stack =
        Stack.of(vpc, Engine.POSTGRES, Program.deb(), Map.of("ClientsReachAgents", "yes"));
    Cluster cluster =
        new Cluster(vpc, Engine.POSTGRES, Stack.NAME, stack.launch(Engine.POSTGRES.dataFolder));
    Host home = vpc.launch("shop");
    timeQueries(cluster, home);
    Shop.install(home);
    String list =
        "'--spring.datasource.url=jdbc:postgresql://%s/app?targetServerType=primary&connectTimeout=2&socketTimeout=5'"
            .formatted(String.join(",", cluster.nodes().stream().map(Host::address).toList()));
    Map<String, Shop> shops = Map.of("driver", new Shop(home, ""), "pgjdbc", new Shop(home, list));
    for (int round = 0; round < ROUNDS; round++) {
      Host first = cluster.awaitAll();
      first.run("ec2cluster handover");
      noteFirstOrders(shops, "handover", cluster.awaitSuccessorOf(first));
      Host second = cluster.awaitAll();
      second.cutPower();
      noteFirstOrders(shops, "death", cluster.awaitSuccessorOf(second));
      second.boot();
    }
  }

  private void timeQueries(Cluster cluster, Host home) {
    String file = QueryTimes.class.getName().replace('.', '/') + ".class";
    home.run("mkdir -p $(dirname /srv/%s)".formatted(file));
    home.upload(Path.of("target", "test-classes", file), "/srv/" + file);
    home.upload(Program.JAR, "/srv/ec2cluster.jar");
    cluster.awaitAll();
    String command =
        "PGPASSWORD=%s java -cp /srv:/srv/ec2cluster.jar %s jdbc:ec2cluster:postgresql://%s/app app"
            .formatted(
                Stack.APPLICATION_PASSWORD, QueryTimes.class.getName(), cluster.primaryName());
    for (int round = 0; round < ROUNDS; round++) {
      String result = home.run(command);
      System.out.println(result);
      figures.put(
          "a query, as a ratio", Double.valueOf(result.substring(result.lastIndexOf(' ') + 1)));
    }
  }

  /** The command ends when all three servers have the value, and the version is current. */
  @Test
  void configApplyWithoutRestarts() throws IOException, InterruptedException {
    Stack stack = Stack.of(vpc, Engine.POSTGRES, Program.deb());
    Cluster cluster =
        new Cluster(vpc, Engine.POSTGRES, Stack.NAME, stack.launch(Engine.POSTGRES.dataFolder));
    Host desk = cluster.nodesBut(cluster.awaitAll()).get(0);
    desk.runAsOperator("ec2cluster config get | sed 1d >/root/first.yaml");
    for (int round = 0; round < ROUNDS; round++) {
      String size = (5 + round) + "MB";
      desk.run("sed 's/settings: {/&work_mem: %s, /' /root/first.yaml >/root/next".formatted(size));
      long begun = System.nanoTime();
      desk.runAsOperator("ec2cluster config apply /root/next");
      note("s for config apply", Duration.ofNanos(System.nanoTime() - begun));
      for (Host node : cluster.nodes()) {
        assertThat(node.run("cd /; runuser -u postgres -- psql -XAtc 'SHOW work_mem'"))
            .isEqualTo(size);
      }
    }
  }

  private void noteFirstOrders(Map<String, Shop> shops, String event, Host primary) {
    Instant ready =
        Instant.parse(
            primary.run(
                "sed -n 's/ /T/; s/ UTC .*is ready to accept connections.*/Z/p' /var/log/postgresql/postgresql-*-main.log | tail -n 1"));
    shops.forEach(
        (name, shop) ->
            note(
                name + ", " + event + ", s from promotion to the next order",
                Duration.between(ready, shop.awaitOrderAfter(ready))));
  }

  private void handOverBehindPgBouncer(Contender ours) throws IOException, InterruptedException {
    PooledLoad load = new PooledLoad(ours.cluster(), ours.client());
    for (int round = 0; round < ROUNDS; round++) {
      Host primary = ours.whole().get();
      note(ours, "s for the longest transaction", load.during(() -> primary.run(ours.handover())));
      assertThat(ours.whole().get()).isNotEqualTo(primary);
    }
  }

  /** Returns when the command began: a replica may have reconnected shortly before. */
  private Instant handOver(Contender contender, Application application)
      throws InterruptedException {
    Host primary = contender.whole().get();
    MILLISECONDS.sleep(1000 + random.nextInt(2000));
    Instant moment = Instant.now();
    long begun = System.nanoTime();
    primary.run(contender.handover());
    note(contender, "s for the command", Duration.ofNanos(System.nanoTime() - begun));
    primary.run(AWAIT_STREAMING);
    note(contender, "s until the old primary streams", Duration.ofNanos(System.nanoTime() - begun));
    note(contender, "s without writes", application.longestBreakSince(begun));
    assertThat(contender.whole().get()).isNotEqualTo(primary);
    return moment;
  }

  /** By the server's log. */
  private static Instant streamsSince(Host replica, Instant moment) {
    return replica
        .run(
            "sed -n 's/ /T/; s/ UTC .*started streaming WAL.*/Z/p' /var/log/postgresql/postgresql-*-main.log")
        .lines()
        .map(Instant::parse)
        .filter(moment::isBefore)
        .findFirst()
        .orElseThrow();
  }

  /** From when all heartbeats name a replica as the primary's candidate. */
  private Instant namedSince(Host replica, Host primary) {
    List<Heartbeat> all = vpc.gateway().heartbeats();
    int first = all.size();
    while (all.get(first - 1).request().contains("holder=" + primary.instanceId())
        && all.get(first - 1).request().contains("candidate=" + replica.instanceId())) {
      first--;
    }
    return all.get(first).at();
  }

  private void note(Contender contender, String what, Duration length) {
    note(contender.name() + ", " + what, length);
  }

  private void note(String what, Duration length) {
    System.out.println(what + ": " + length.toMillis() / 1000.0);
    figures.put(what, length.toMillis() / 1000.0);
  }

  /** The unit's main process on the primary, with its children other than Postgres itself. */
  @Test
  void idleBesidePatroni() throws IOException, InterruptedException {
    List<Contender> both =
        List.of(Contender.ec2cluster(vpc, Engine.POSTGRES, ""), Contender.patroni(vpc, ""));
    List<Host> primaries = both.stream().map(one -> one.whole().get()).toList();
    both.forEach(one -> one.client().run("systemctl stop haproxy"));
    SECONDS.sleep(Long.getLong("ec2cluster.test.warm-up", 600));
    Map<String, Supplier<Cost>> meters = new LinkedHashMap<>();
    for (int number = 0; number < both.size(); number++) {
      Contender one = both.get(number);
      Host primary = primaries.get(number);
      Host replica = one.cluster().nodesBut(primary).get(0);
      meters.put(one.name() + ", primary", () -> Cost.of(one, primary));
      meters.put(one.name() + ", replica", () -> Cost.of(one, replica));
    }
    Map<String, Cost> before = new LinkedHashMap<>();
    meters.forEach((name, meter) -> before.put(name, meter.get()));
    int requests = vpc.route53Requests();
    MINUTES.sleep(5);
    figures.put(
        "ec2cluster, requests to Route 53 in 5 minutes", (double) vpc.route53Requests() - requests);
    for (String name : meters.keySet()) {
      Cost now = meters.get(name).get();
      Cost then = Objects.requireNonNull(before.get(name));
      // Linux counts in hundredths of a second.
      figures.put(name + ", % of a core", (now.ticks - then.ticks) * 1e9 / (now.at - then.at));
      figures.put(name + ", MB", now.kilobytes * 1024 / 1e6);
      // One is this benchmark's own.
      figures.put(name + ", new sessions", now.sessions - then.sessions - 1.0);
    }
    assertThat(both.get(0).whole().get()).isEqualTo(primaries.get(0));
  }

  /** Ticks include children that have ended; shared pages count in full. */
  private record Cost(long at, long ticks, long kilobytes, long sessions) {
    static Cost of(Contender contender, Host node) {
      String each =
          "for id in $(cat /sys/fs/cgroup/system.slice/%s/cgroup.procs); do grep -qsx postgres /proc/$id/comm || cat /proc/$id/%s 2>/dev/null || true; done | awk '%s END { print sum }'";
      String ticks = "{ sub(/.*\\) /, \"\"); sum += $12 + $13 + $14 + $15 }";
      return new Cost(
          System.nanoTime(),
          Long.parseLong(node.run(each.formatted(contender.unit(), "stat", ticks))),
          Long.parseLong(
              node.run(each.formatted(contender.unit(), "smaps_rollup", "/^Rss:/ { sum += $2 }"))),
          Long.parseLong(node.run(SESSIONS)));
    }
  }

  @Test
  void fullLoad() throws IOException, InterruptedException {
    Cluster cluster = Contender.ec2cluster(vpc, Engine.POSTGRES, "").cluster();
    Host client = vpc.launch("pgbench");
    client.run("apt-get -qq update; apt-get -qq install postgresql");
    String pgbench =
        "PGDATABASE=app PGPASSWORD=%s pgbench -h %s -U app "
            .formatted(Stack.APPLICATION_PASSWORD, cluster.primaryName());
    Host primary = cluster.awaitAll();
    client.run(pgbench + "--initialize --scale=20");
    Process load = client.start(pgbench + "--client=16 --jobs=2 --time=1200");
    load.inputReader(UTF_8).lines().forEach(System.out::println);

    assertThat(load.waitFor()).as("pgbench's exit code").isZero();
    assertThat(cluster.awaitAll()).isEqualTo(primary);
    assertThat(primary.run("ec2cluster --output json lease show")).contains("\"epoch\" : 1,");
  }
}
