package io.ec2cluster.elb.internal.balancer.haproxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.Ec2Cluster;
import io.ec2cluster.Report;
import io.ec2cluster.Time;
import io.ec2cluster.elb.Elb;
import io.ec2cluster.elb.internal.balancer.LoadBalancer;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import io.ec2cluster.metadata.InstanceMetadata;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the clients of a real HAProxy see when the instance web1 is restarted. */
@Tag("ci")
@Timeout(90)
class HaproxyRestartIT {
  private final List<AutoCloseable> started = new ArrayList<>();
  private final int door = LoopbackPorts.free();
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final HttpBackEnd first = HttpBackEnd.start("web1", "127.0.0.1");
  private final HttpBackEnd second = HttpBackEnd.start("web2", "127.0.0.2");
  private final Path folder;
  private int drainSeconds = 8;

  HaproxyRestartIT(@TempDir Path folder) throws IOException {
    this.folder = folder;
  }

  @AfterEach
  void stop() throws Exception {
    first.close();
    second.close();
    for (AutoCloseable one : started) {
      one.close();
    }
  }

  @Test
  void badReleaseGetsNoRequestsAndIsNotBack() throws Exception {
    RealHaproxy haproxy = start("check inter 1h", "");

    assertNotBack(elb(haproxy).whileOut(first::close));
  }

  @Test
  void reloadDuringTheRestartDoesNotPutABadReleaseIn() throws Exception {
    RealHaproxy haproxy = start("check inter 1h", "");

    assertNotBack(
        elb(haproxy)
            .whileOut(() -> {
              haproxy.reload();
              await(() -> haproxy.ask("show stat").contains("L4OK"));
              first.close();
            }));
  }

  @Test
  void trackingServerWaitsForTheCheckThatItTracks() throws Exception {
    RealHaproxy haproxy =
        start("track checked/web1", "backend checked\n" + first.line("check inter 1h"));

    assertNotBack(elb(haproxy).whileOut(first::close));

    haproxy.ask("set server checked/web1 health up");
    assertThat(sticky("/").get()).as("HAProxy tries the closed server").contains("503");
  }

  @Test
  void trackersReturnWithTheServerThatTheyTrack() throws Exception {
    RealHaproxy haproxy =
        start("track checked/web1", "backend checked\n" + first.line("check inter 50ms"));
    LoadBalancer checked = balancer(haproxy, "checked", "web1");
    checked.deregister(checked.usual());
    checked.disable(checked.usual());
    assertThat(sticky("/").get()).isEqualTo("web2");

    checked.register(checked.usual());

    await(() -> sticky("/").get().equals("web1"));
    assertThat(haproxy.ask("show stat")).doesNotContain("DRAIN", "MAINT");
  }

  @Test
  void serverThatIsUpBeforeItsFirstCheckAwaitsIt() throws Exception {
    // HAProxy spreads the first checks over the interval.
    RealHaproxy haproxy = start("check inter 1h", "    server late 127.0.0.3:1 check inter 1h\n");

    await(() -> !balancer(haproxy, "web", "web1").awaitsCheck());
    assertThat(balancer(haproxy, "web", "late").awaitsCheck()).isTrue();
    assertThat(balancer(haproxy, "web", "web2").awaitsCheck()).isFalse();
  }

  @Test
  void stickyClientsMoveAndTheirRequestsFinish() throws Exception {
    RealHaproxy haproxy = start("", "");
    CompletableFuture<String> slow = slowRequest();
    Elb elb = elb(haproxy);

    CompletableFuture<Report> restart =
        CompletableFuture.supplyAsync(() -> elb.whileOut(first::close), Thread.ofPlatform()::start);
    await(() -> !sticky("/").get().equals("web1"));

    assertThat(sticky("/").get()).isEqualTo("web2");
    assertThat(slow).isNotDone();
    first.letGo();
    assertThat(slow.get()).isEqualTo("web1");
    restart.get().orThrow();
    assertThat(restart.get().notes()).anyMatch(note -> note.contains("does not check"));
  }

  @Test
  void stickyRequestsAreNotCutByShutdownSessions() throws Exception {
    assertRefusedWithoutHarm(start("on-marked-down shutdown-sessions", ""), "on-marked-down");
  }

  @Test
  void stickyRequestsAreNotCutByOptionPersist() throws Exception {
    assertRefusedWithoutHarm(start("", "    option persist\n"), "option persist");
  }

  private void assertRefusedWithoutHarm(RealHaproxy haproxy, String option) throws Exception {
    drainSeconds = 4;
    CompletableFuture<String> slow = slowRequest();
    Elb elb = elb(haproxy);

    CompletableFuture<Report> restart =
        CompletableFuture.supplyAsync(() -> elb.whileOut(first::close), Thread.ofPlatform()::start);
    await(() -> !sticky("/").get().equals("web1") || restart.isDone());

    assertThat(restart.get().message()).contains("nothing was restarted", option);
    assertThat(haproxy.ask("show stat")).doesNotContain("DRAIN", "MAINT");
    first.letGo();
    assertThat(slow.get()).isEqualTo("web1");
  }

  @Test
  void abandonedDrainEndsNoSession() throws Exception {
    RealHaproxy haproxy = start("check inter 1h on-marked-down shutdown-sessions", "");
    LoadBalancer balancer = balancer(haproxy, "web", "web1");
    CompletableFuture<String> slow = slowRequest();

    balancer.deregister(balancer.usual());
    balancer.register(balancer.usual());

    first.letGo();
    assertThat(slow.get()).isEqualTo("web1");
  }

  @Test
  void requestsFromBeforeAReloadCountButIdleAndForeignConnectionsDoNot() throws Exception {
    RealHaproxy haproxy = start("", "");
    LoadBalancer balancer = balancer(haproxy, "web", "web1");
    CompletableFuture<String> slow = slowRequest();

    haproxy.reload();

    assertThat(balancer.traffic().connections()).hasValue(1);
    await(() -> sticky("/").get().equals("web1") && balancer.traffic().requests() > 0);
    await(() -> balancer.traffic().connections().orElseThrow() == 1);
    started.add(new Socket(InetAddress.getLoopbackAddress(), first.port()));
    first.letGo();
    assertThat(slow.get()).isEqualTo("web1");
    await(() -> balancer.traffic().connections().orElseThrow() == 0);
  }

  private void assertNotBack(Report report) throws Exception {
    assertThatThrownBy(report::orThrow).hasMessageContaining("stays listed as out");
    assertThat(sticky("/").get()).isEqualTo("web2");
  }

  private RealHaproxy start(String options, String more) throws Exception {
    RealHaproxy haproxy =
        RealHaproxy.start(
            folder,
            "listen web\n    bind 127.0.0.1:%d\n    retries 0\n    cookie S insert\n"
                    .formatted(door)
                + first.line("cookie one " + options)
                + second.line("cookie two")
                + more);
    started.add(haproxy);
    return haproxy;
  }

  private static LoadBalancer balancer(RealHaproxy haproxy, String backend, String server) {
    return new HaproxyBackend(haproxy.id(backend), OwnServers.named(server), Time.system());
  }

  private Elb elb(RealHaproxy haproxy) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("config.yaml"),
            """
            cluster: web
            cloud: local
            local-dir: cloud
            state-dir: state
            dns: {zone: example.com}
            elb: {load-balancers: ["%s"], quorum: 1/2, poll: 100ms, flag-file: flag,
                  drain-timeout: %ds, register-timeout: 300ms}
            """
                .formatted(haproxy.id("web"), drainSeconds));
    Ec2Cluster cluster =
        Ec2Cluster.builder()
            .configuration(file)
            .metadata(
                () -> InstanceMetadata.of(Map.of("instance-id", "i-1", "local-ipv4", "127.0.0.1")))
            .build();
    started.add(cluster);
    return Elb.of(cluster);
  }

  private CompletableFuture<String> slowRequest() throws InterruptedException {
    CompletableFuture<String> slow = sticky("/slow");
    first.awaitSlowRequest();
    return slow;
  }

  /** A request of a client whose cookie names web1. */
  private CompletableFuture<String> sticky(String path) {
    return client
        .sendAsync(
            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + door + path))
                .header("Cookie", "S=one")
                .build(),
            HttpResponse.BodyHandlers.ofString())
        .thenApply(HttpResponse::body);
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    for (int polls = 0; !condition.call(); polls++) {
      assertThat(polls).as("polls").isLessThan(400);
      Time.system().sleep(Duration.ofMillis(50));
    }
  }
}
