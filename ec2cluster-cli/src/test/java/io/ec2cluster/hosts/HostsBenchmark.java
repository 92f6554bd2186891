package io.ec2cluster.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.postgres.QueryTimes;
import io.ec2cluster.hosts.AwsGateway.Heartbeat;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;

/**
 * Failovers beside Patroni and Sentinel: see docs/reference/benchmarks.md. It runs only by its
 * name.
 */
@OnHosts
@Timeout(value = 3, unit = TimeUnit.HOURS)
class HostsBenchmark {
  private static final int ROUNDS = Integer.getInteger("ec2cluster.test.rounds", 20);
  private static final String SHORT = "failover-after: 5s";

  private final Figures figures = new Figures();
  private final Random random = new Random(1);
  private Vpc vpc;

  @BeforeEach
  void begin(TestInfo test) {
    vpc = new Vpc("benchmark-" + test.getTestMethod().orElseThrow().getName());
    vpc.delayRoute53(Duration.ofMillis(300));
  }

  @AfterEach
  void end() throws IOException {
    figures.print();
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
  void handoverBehindPgBouncer() throws IOException, InterruptedException {
    Contender ours = Contender.ec2cluster(vpc, Engine.POSTGRES, "");
    ours.client().run("systemctl stop haproxy");
    PooledLoad load = new PooledLoad(ours.cluster(), ours.client());
    for (int round = 0; round < ROUNDS; round++) {
      Host old = ours.whole().get();
      Instant begun = Instant.now();
      note(ours, "s for the longest transaction", load.during(() -> old.run(ours.handover())));
      Host primary = ours.whole().get();
      assertThat(primary).isNotEqualTo(old);
      note(
          ours,
          "s from streaming until the old primary may take over",
          Duration.between(streamsSince(old, begun), namedSince(old, primary)));
    }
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
          "a query, as a ratio", Double.parseDouble(result.substring(result.lastIndexOf(' ') + 1)));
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
      figures.put("s for config apply", Duration.ofNanos(System.nanoTime() - begun));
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
    shops.forEach((name, shop) ->
        figures.put(
            name + ", " + event + ", s from promotion to the next order",
            Duration.between(ready, shop.awaitOrderAfter(ready))));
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
    figures.put(contender.name() + ", " + what, length);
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
