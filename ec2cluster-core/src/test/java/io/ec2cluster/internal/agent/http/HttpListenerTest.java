package io.ec2cluster.internal.agent.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.Configuration;
import io.ec2cluster.config.ConfigurationScope;
import io.ec2cluster.internal.agent.common.Health;
import io.ec2cluster.internal.agent.monitor.ClusterMonitor;
import io.ec2cluster.internal.agent.monitor.SampleMaxAges;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.agent.rules.MadeUpRecords;
import io.ec2cluster.internal.agent.rules.NodeSnapshot;
import io.ec2cluster.internal.health.members.HandoverLosses;
import io.ec2cluster.internal.health.status.ClusterObservation;
import io.ec2cluster.internal.health.view.AgentAddress;
import io.ec2cluster.internal.health.view.AgentWatch;
import io.ec2cluster.internal.os.fake.FakeTime;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import io.ec2cluster.internal.primary.failover.AgentClient;
import io.ec2cluster.internal.primary.failover.AgentClient.Status;
import io.ec2cluster.internal.primary.failover.CandidateFacts;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.primary.failover.Topology;
import io.ec2cluster.internal.primary.steps.ServerStatus;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.Probe.Running;
import io.ec2cluster.testing.FakeOperationContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The listener over real sockets. */
@Timeout(60)
class HttpListenerTest {
  private static final Map<String, Health> CALLS =
      Map.of("done", Health.yes("is the primary"), "failed", Health.no("has failed"));

  private static final Map<String, Endpoints.Peer> PEERS =
      Map.of(
          "testdb",
          new Endpoints.Peer(
              () -> Health.yes("watches"),
              () -> new CandidateFacts("maindb", "i-1", Optional.empty(), false),
              Map.of("promise", nonces -> nonces.contains("known")),
              call -> Optional.ofNullable(CALLS.get(call))));

  private static final SampleMaxAges BOUNDS =
      new SampleMaxAges(Duration.ofSeconds(15), Duration.ofMinutes(5), Duration.ofMinutes(2));

  private final FakeTime time = new FakeTime();
  private final InetSocketAddress address =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), LoopbackPorts.free());
  private final Endpoints.Engine postgres = engine("postgres");
  private final Endpoints.Engine redis = engine("redis");
  private final List<HttpListener> open = new ArrayList<>();

  @AfterEach
  void close() {
    open.forEach(HttpListener::close);
  }

  @ParameterizedTest
  @CsvSource({
    "/replica, 200",
    "/replica?lag=1MB, 200",
    "/replica?lag=1kB, 503",
    "/replica?lag=much, 400",
    "/replica?replication_state=streaming, 200",
    "/read-only, 200",
    "/readiness, 200",
    "/readiness?lag=1kB, 503",
    "/health, 200",
    "/liveness, 200",
    "/metrics, 200",
    "/postgres/replica, 200",
    "/postgres/health, 200",
    "/redis/health, 404",
    "/primary, 503",
    "/leader, 503",
    "/master, 503",
    "/read-write, 503",
    "/, 503",
    "/postgres/primary, 503",
    "/nothing, 404",
    "/replica/, 404",
    "/../etc/passwd, 404"
  })
  void answersForAReplica(String target, int status) {
    listen(postgres);
    seeReplica();

    assertThat(get(target)).startsWith("HTTP/1.1 " + status + " ");
    assertThat(ask("HEAD", target)).startsWith("HTTP/1.1 " + status + " ").endsWith("\r\n\r\n");
    assertThat(ask("OPTIONS", target)).startsWith("HTTP/1.1 " + status + " ").endsWith("\r\n\r\n");
  }

  @Test
  void closedFormerPrimaryIsHealthyAndGetsNoReaders() {
    listen(postgres);
    see(Role.REPLICA, true);

    assertThat(get("/replica")).contains(" 503 ", "admits no client");
    assertThat(get("/health")).contains(" 200 ");
  }

  @Test
  void saysWhyAsJson() {
    listen(postgres);
    seeReplica();

    assertThat(get("/primary"))
        .contains("application/json", "no-store")
        .contains("\"ok\" : false", "it does not run as primary: as replica, 2048 bytes behind")
        .contains("\"lagBytes\" : 2048", "\"running\" : \"yes\"", "\"record\" : null");
  }

  @Test
  void afterATakeoverWritersDoNotWaitUntilItIsPublished() {
    listen(postgres);
    see(Role.PRIMARY);
    assertThat(get("/primary")).startsWith("HTTP/1.1 503 ").contains("was not read yet");

    leases(Optional.of(MadeUpRecords.claimedBy("i-1", 2)), Optional.empty());

    assertThat(get("/primary")).startsWith("HTTP/1.1 200 ");
  }

  @Test
  void theCandidateOfAHandoverServesAsSoonAsItIsPromoted() {
    listen(postgres);
    see(Role.PRIMARY);
    postgres.samples().recordReading(Optional.of(MadeUpRecords.claimedBy("i-1", 2)), time.nanos());
    assertThat(get("/primary")).startsWith("HTTP/1.1 503 ");

    postgres
        .samples()
        .recordReading(Optional.of(MadeUpRecords.handedOverTo("i-1", 2)), time.nanos());

    assertThat(get("/primary")).startsWith("HTTP/1.1 200 ");
  }

  @Test
  void theLeasesConfirmAPrimaryWhileTheRoleRecordCannotBeRead() {
    listen(postgres);
    postgres
        .samples()
        .recordReading(Optional.of(MadeUpRecords.publishedBy("i-1", 1)), time.nanos());
    time.advance(BOUNDS.record().plusSeconds(1));
    see(Role.PRIMARY);

    leases(Optional.empty(), Optional.of(time.nanos() + Duration.ofSeconds(9).toNanos()));

    assertThat(get("/primary")).startsWith("HTTP/1.1 200 ");
    time.advance(Duration.ofSeconds(9));
    assertThat(get("/primary")).startsWith("HTTP/1.1 503 ").contains("more than 5m ago");
  }

  @Test
  void theLeasesDoNotOverruleAReading() {
    listen(postgres);
    see(Role.PRIMARY);
    leases(Optional.empty(), Optional.of(time.nanos() + Duration.ofSeconds(9).toNanos()));

    postgres
        .samples()
        .recordReading(Optional.of(MadeUpRecords.publishedBy("i-2", 2)), time.nanos());

    assertThat(get("/primary")).startsWith("HTTP/1.1 503 ").contains("the role record names i-2");
  }

  @Test
  void aCandidateCountsOnceAHeartbeatThatNamesItHasArrived() {
    listen(postgres);
    see(Role.PRIMARY);
    Optional<RoleRecord> role = Optional.of(MadeUpRecords.publishedBy("i-1", 1));
    Heartbeat granted = Heartbeat.none().granted("i-1", Duration.ofSeconds(10), time.now(), "a1");
    Heartbeat naming = granted.renewed(Set.of("i-2"), "a2");

    leases(new NodeSnapshot.Lease(role, 1, Optional.of(granted), 0, false), Optional.empty());
    assertThat(get("/metrics")).containsPattern("failover_candidates\\S+ 0\n");

    leases(new NodeSnapshot.Lease(role, 1, Optional.of(naming), 0, false), Optional.empty());
    assertThat(get("/metrics")).containsPattern("failover_candidates\\S+ 1\n");
  }

  private void leases(Optional<RoleRecord> role, Optional<Long> heldUntil) {
    leases(new NodeSnapshot.Lease(role, 1, Optional.empty(), 0, false), heldUntil);
  }

  private void leases(NodeSnapshot.Lease state, Optional<Long> heldUntil) {
    postgres
        .samples()
        .recordLease(new Samples.LeaseSample(state, Optional.empty(), heldUntil), time.nanos());
  }

  @Test
  void whatIsTooOldIsNotKnown() {
    listen(postgres);
    seeReplica();
    time.advance(Duration.ofSeconds(16));

    assertThat(get("/replica")).startsWith("HTTP/1.1 503 ").contains("more than 15s ago");
    assertThat(get("/health")).startsWith("HTTP/1.1 503 ");
    assertThat(get("/metrics")).contains("ec2cluster_serves_readers").doesNotContain("engine_up{");
  }

  @Test
  void withSeveralEnginesThePathHasToNameOne() {
    listen(postgres, redis);
    seeReplica();

    assertThat(get("/replica"))
        .startsWith("HTTP/1.1 404 ")
        .contains("/postgres/primary, /redis/primary");
    assertThat(get("/postgres/replica")).startsWith("HTTP/1.1 200 ");
    assertThat(get("/redis/replica")).startsWith("HTTP/1.1 503 ").contains("not probed yet");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/overview", "/overview/"})
  void overviewIsAPageThatOnlyShows(String path) {
    listen(postgres);

    assertThat(get(path))
        .startsWith("HTTP/1.1 200 ")
        .contains("\r\nContent-Type: text/html; charset=utf-8\r\n")
        .contains("\r\nContent-Security-Policy: default-src 'none'; ")
        .endsWith("\r\n\r\n<!doctype html>");
  }

  @ParameterizedTest
  @ValueSource(strings = {"POST", "PUT", "DELETE", "PATCH", "NONSENSE"})
  void changesNothing(String method) {
    listen(postgres);

    assertThat(ask(method, "/primary"))
        .startsWith("HTTP/1.1 405 ")
        .contains("Allow: GET, HEAD, OPTIONS");
  }

  @Test
  void bareLineFeedsAndTheCookiesOfOtherProgramsAreBorne() {
    listen(postgres);
    seeReplica();
    String cookies = "GET /replica HTTP/1.0\r\nCookie: a=%s\r\n\r\n";

    assertThat(raw("GET /replica HTTP/1.0\n\n")).startsWith("HTTP/1.1 200 ");
    assertThat(raw("GET /replica HTTP/1.0\nHost: x\r\n\n")).startsWith("HTTP/1.1 200 ");
    assertThat(raw(cookies.formatted("b".repeat(9000)))).startsWith("HTTP/1.1 200 ");
    assertThat(raw(cookies.formatted("b".repeat(40_000))))
        .startsWith("HTTP/1.1 400 ")
        .contains("at most 32768 bytes");
  }

  @Test
  void bearsNonsenseAndGoesOn() {
    listen(postgres);
    seeReplica();

    for (String nonsense :
        List.of(
            "\0\1\2\r\n\r\n",
            "GET\r\n\r\n",
            "GET /" + "x".repeat(5000) + " HTTP/1.1\r\nHost: x\r\n\r\n",
            "GET http://[ HTTP/1.1\r\nHost: x\r\n\r\n",
            "GET /replica?lag=%zz HTTP/1.1\r\nHost: x\r\n\r\n")) {
      assertThat(raw(nonsense)).as(nonsense).doesNotContain("HTTP/1.1 200", "\tat ");
    }
    assertThat(get("/replica")).startsWith("HTTP/1.1 200 ");
  }

  /**
   * Half a request, none, many whose answers nobody reads, and a body without an end: more clients
   * than are kept.
   */
  @ParameterizedTest
  @ValueSource(strings = {"GET /replica HTTP/1.1\r\nHost:", "", "UNREAD", "BODY"})
  void checkIsAnsweredAtOnceWhateverOthersDo(String sent) throws IOException {
    listen(postgres);
    seeReplica();
    String others =
        switch (sent) {
          case "UNREAD" -> "GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n".repeat(200);
          case "BODY" -> "POST / HTTP/1.1\r\nContent-Length: 999999\r\n\r\n" + "x".repeat(9000);
          default -> sent;
        };
    List<Socket> clients = new ArrayList<>();
    try {
      for (int i = 0; i < 600; i++) {
        Socket client = new Socket(address.getAddress(), address.getPort());
        clients.add(client);
        try {
          client.getOutputStream().write(others.getBytes(StandardCharsets.ISO_8859_1));
        } catch (SocketException cutOff) {
          continue;
        }
        if (i % 100 == 0) {
          assertThat(get("/replica")).startsWith("HTTP/1.1 200 ");
        }
      }
      assertThat(get("/replica")).startsWith("HTTP/1.1 200 ");
    } finally {
      for (Socket client : clients) {
        client.close();
      }
    }
  }

  @Test
  void oneConnectionServesManyRequestsAlsoThoseSentAtOnce() throws IOException {
    listen(postgres);
    seeReplica();
    String request = "GET /replica HTTP/1.1\r\nHost: x\r\n\r\n";

    assertThat(raw(request.repeat(50)).split("HTTP/1.1 200 OK", -1)).hasSize(51);
    assertThat(raw("OPTIONS / HTTP/1.0\r\n\r\n" + request))
        .startsWith("HTTP/1.1 503 ")
        .contains("Connection: close")
        .doesNotContain("HTTP/1.1 200");

    try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
      for (String part : List.of("GET /rep", "lica HTTP/1.1\r", "\n\r\n")) {
        socket.getOutputStream().write(part.getBytes(StandardCharsets.ISO_8859_1));
        socket.getOutputStream().flush();
      }
      assertThat(new String(socket.getInputStream().readNBytes(12), StandardCharsets.UTF_8))
          .isEqualTo("HTTP/1.1 200");
    }
  }

  /** Whoever sends it slowly is cut off within a few seconds. */
  @Test
  @Tag("ci")
  void requestThatDoesNotArriveEnds() throws IOException {
    listen(postgres);

    try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
      socket.setSoTimeout(20_000);
      socket.getOutputStream().write('G');
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void aThousandRequestsWaitUntilThePrimaryChanges() throws IOException {
    listen(postgres);
    seeReplica();
    String target = "/topology?after=" + postgres.outside().topology().current().tag();
    List<Socket> clients = new ArrayList<>();
    try {
      for (int i = 0; i < 1000; i++) {
        clients.add(send(target));
      }
      // One whose time is over gets the same again.
      assertThat(answerTo(send(target + "&wait=1"))).contains("\"servesWriters\" : false");

      leases(Optional.of(MadeUpRecords.claimedBy("i-1", 2)), Optional.empty());
      see(Role.PRIMARY);

      for (Socket client : clients) {
        assertThat(answerTo(client)).contains("\"servesWriters\" : true", "\"epoch\" : 2");
      }
      assertThat(answerTo(send(target))).as("too late to wait").contains("\"epoch\" : 2");
    } finally {
      for (Socket client : clients) {
        client.close();
      }
    }
  }

  private Socket send(String target) throws IOException {
    Socket client = new Socket(address.getAddress(), address.getPort());
    client.setSoTimeout(20_000);
    client
        .getOutputStream()
        .write(("GET " + target + " HTTP/1.0\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
    return client;
  }

  private static String answerTo(Socket client) throws IOException {
    try (client) {
      return new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void aWatchHearsOnlyOfChangesAndEndsWithAnInterrupt() throws InterruptedException {
    listen(postgres);
    BlockingQueue<Topology> answers = new LinkedBlockingQueue<>();
    AgentWatch watch = new AgentWatch("main\"db", Optional.of("postgres"), Duration.ofSeconds(60));
    AgentAddress agent = new AgentAddress(address.getHostString(), address.getPort());
    Thread thread =
        new Thread(
            new FutureTask<>(() -> {
              watch.follow(new Member("i-1", "", 0), agent, answers::add);
              return "";
            }));
    thread.start();
    assertThat(answers.take().servesReaders()).isFalse();
    assertThat(answers.poll(1, TimeUnit.SECONDS)).isNull();

    seeReplica();

    assertThat(answers.take().servesReaders()).isTrue();
    thread.interrupt();
    thread.join();
  }

  @Test
  void metricsAreOpenMetrics() {
    listen(postgres);
    seeReplica();

    String answer = get("/metrics");
    assertThat(answer)
        .containsIgnoringCase(
            "Content-Type: application/openmetrics-text; version=1.0.0; charset=utf-8")
        .contains(
            """
            # TYPE ec2cluster_replication_lag_bytes gauge
            # UNIT ec2cluster_replication_lag_bytes bytes
            """,
            "ec2cluster_replication_lag_bytes{cluster=\"main\\\"db\",engine=\"postgres\"} 2048\n",
            "ec2cluster_engine_replica{cluster=\"main\\\"db\",engine=\"postgres\"} 1\n",
            "# TYPE ec2cluster_demotions counter\n",
            "{check=\"state-unknown\",cluster=\"main\\\"db\",engine=\"postgres\",severity=\"problem\"} 1\n",
            "ec2cluster_demotions_total{cluster=\"main\\\"db\",engine=\"postgres\"} 0\n")
        .endsWith("\n# EOF\n");
    String body = answer.substring(answer.indexOf("\r\n\r\n") + 4);
    assertThat(body.lines())
        .allMatch(line ->
            line.equals("# EOF")
                || line.matches("# (TYPE|UNIT|HELP) ec2cluster_[a-z_]+ \\S.*")
                || line.matches("ec2cluster_[a-z_]+\\{.*} [0-9.]+"));
    assertThat(body.lines().filter(line -> line.startsWith("# TYPE"))).doesNotHaveDuplicates();
  }

  @Test
  void aPortThatIsTakenIsNamed() {
    listen(postgres);

    assertThatThrownBy(() -> listen(postgres))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("port " + address.getPort() + " is taken")
        .hasMessageContaining("process " + ProcessHandle.current().pid());
  }

  private void seeReplica() {
    see(Role.REPLICA);
  }

  private void see(Role role) {
    see(role, false);
  }

  private void see(Role role, boolean closed) {
    Probe probe =
        new Probe(
            Running.YES,
            Optional.of(role),
            Optional.empty(),
            OptionalLong.empty(),
            OptionalLong.of(2048),
            "as " + role.label() + ", 2048 bytes behind");
    postgres
        .samples()
        .recordServer(
            new ServerStatus(probe, Optional.of(role), Optional.empty(), closed),
            NodeSnapshot.Server.unknown(time.nanos()),
            Duration.ofMillis(3));
  }

  private Endpoints.Engine engine(String id) {
    return engine(id, "main\"db");
  }

  private Endpoints.Engine engine(String id, String cluster) {
    Samples samples = new Samples(id, cluster, "i-1");
    HealthChecks answers = new HealthChecks(samples, BOUNDS, time);
    return new Endpoints.Engine(
        samples,
        answers,
        new StatusEndpoints(
            samples,
            answers,
            new TopologyFeed(
                samples,
                answers,
                List::of,
                new Topology.Contact("db.example.com", address.getPort(), Optional.empty())),
            new ClusterMonitor(HttpListenerTest::unreadable, samples, time, Thread::new),
            List::of,
            () -> new HandoverLosses(cluster, "i-1", false, List.of(), List.of()),
            time),
        Optional.ofNullable(PEERS.get(id)));
  }

  private static ClusterObservation unreadable() {
    throw new EnvironmentException("no zone");
  }

  @Test
  void promisesAreGivenToThoseWhoKnowTheLease() {
    listen(engine("testdb"));

    assertThat(ask("POST", "/promise/testdb?a&known")).startsWith("HTTP/1.1 200 ");
    assertThat(ask("POST", "/promise/testdb?a&b")).startsWith("HTTP/1.1 503 ");
    assertThat(ask("POST", "/promise/otherdb?known")).startsWith("HTTP/1.1 404 ");
    assertThat(ask("POST", "/primary")).startsWith("HTTP/1.1 405 ");
  }

  @Test
  void otherNodesUnderstandItsAnswers() {
    listen(engine("testdb", "maindb"));
    AgentClient agent = client("testdb", "i-1");

    assertThat(agent.checkReachability().verdict()).isEqualTo(Status.YES);
    assertThat(agent.promise(List.of("a", "known")).verdict()).isEqualTo(Status.YES);
    assertThat(agent.promise(List.of("a")).verdict()).isEqualTo(Status.NO);
    assertThat(agent.wake("new").verdict()).isEqualTo(Status.NOT_YET);
    assertThat(agent.wake("done").verdict()).isEqualTo(Status.YES);
    assertThat(agent.wake("failed").whyNot()).contains(agent + " has failed");
    assertThat(client("testdb", "i-2").promise(List.of("known")).verdict())
        .as("another node at that address")
        .isEqualTo(Status.ABSENT);
  }

  @Test
  void otherNodesLearnWhyAnAgentTakesNoPart() {
    assertThat(client("testdb", "i-1").checkReachability().reason()).contains("does not answer");

    listen(postgres, engine("testdb"));

    assertThat(client("postgres", "i-1").checkReachability().reason())
        .contains("runs without 'failover: automatic'");
    assertThat(client("testdb", "i-1").checkReachability().reason())
        .as("of another cluster")
        .contains("another agent");
  }

  private AgentClient client(String engine, String instanceId) {
    String text = "cluster: maindb\nagent: {listen: '127.0.0.1:%d'}".formatted(address.getPort());
    Configuration configuration =
        Configuration.parse("config.yaml", text, ConfigurationScope.of(Map.of(), Map.of()));
    return AgentClient.of(
        FakeOperationContext.builder().settings(configuration.cluster()).build(),
        engine,
        new Member(instanceId, "127.0.0.1", 5432));
  }

  private void listen(Endpoints.Engine... engines) {
    List<Endpoints.Engine> all = List.of(engines);
    open.add(
        HttpListener.open(
            address,
            new Endpoints(
                all, List.of(), () -> Health.yes("the agent works"), () -> "<!doctype html>")));
  }

  private String get(String target) {
    return ask("GET", target);
  }

  private String ask(String method, String target) {
    return raw(method + " " + target + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
  }

  private String raw(String request) {
    try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
      socket.setSoTimeout(10_000);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
      socket.shutdownOutput();
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } catch (SocketException reset) {
      return "reset";
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
