package io.ec2cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.etcd.internal.api.EtcdApi;
import io.ec2cluster.etcd.internal.api.EtcdGateway;
import io.ec2cluster.etcd.internal.api.GatewayLink;
import io.ec2cluster.etcd.internal.api.GatewayLogin;
import io.ec2cluster.etcd.internal.cluster.ClusterProbe;
import io.ec2cluster.etcd.internal.cluster.ProbeResults;
import io.ec2cluster.etcd.internal.commands.AbandonRules;
import io.ec2cluster.internal.os.fake.FakeTime;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whoever answers, in whatever way, lives: its cluster is not given up. */
@Timeout(60)
class SignsOfLifeIT {
  private static final String STATUS =
      "{\"header\":{\"cluster_id\":\"17\",\"member_id\":\"4\"},\"leader\":\"4\"}";

  /** Answers every request with the same, or with nothing, and hangs up. */
  private static final class Counterpart implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 9, InetAddress.getLoopbackAddress());
    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final List<String> answers;

    /**
     * A counterpart.
     *
     * @param answers one a request, the last for all that follow
     */
    Counterpart(String... answers) throws IOException {
      this.answers = List.of(answers);
      thread.execute(this::serve);
    }

    String url(String scheme) {
      return scheme + "://127.0.0.1:" + server.getLocalPort();
    }

    private void serve() {
      int served = 0;
      while (serve(answers.get(Math.min(served, answers.size() - 1)))) {
        served++;
      }
    }

    /** Returns whether there may be more. */
    private boolean serve(String answer) {
      try (Socket client = server.accept()) {
        client.getInputStream().read(new byte[10_000]);
        client.getOutputStream().write(answer.getBytes(StandardCharsets.UTF_8));
        return true;
      } catch (IOException gone) {
        return !server.isClosed();
      }
    }

    @Override
    public void close() throws IOException {
      server.close();
      thread.shutdown();
    }
  }

  private static String http(int status, String body) {
    return "HTTP/1.1 %d Words\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
        .formatted(status, body.length(), body);
  }

  private static Optional<String> objection(EtcdApi.Access access, String url)
      throws InterruptedException {
    ProbeResults sighting = new ClusterProbe(access).probe(List.of(url));
    Instant now = Instant.parse("2026-11-22T04:05:06Z");
    assertThat(sighting.clusters()).isEmpty();
    return AbandonRules.againstRestore(Optional.empty(), sighting, "i-1", now);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "401 Unauthorized",
        "403 {\"message\":\"forbidden\"}",
        "400 {\"error\":\"strange\",\"code\":\"x\"}",
        "404 404 page not found",
        "502 <html>Bad Gateway</html>",
        "503 {\"error\":\"transport is closing\",\"code\":14}",
        "200 <html>Please log in</html>",
        "200 {}",
        "200 []",
        "200 ",
        "0 no HTTP at all",
        "-1 "
      })
  void anyResponseCountsAsAlive(String answer) throws IOException, InterruptedException {
    int blank = answer.indexOf(' ');
    int status = Integer.parseInt(answer.substring(0, blank));
    String body = answer.substring(blank + 1);
    try (Counterpart member = new Counterpart(status > 0 ? http(status, body) : body)) {
      assertThat(objection(EtcdGateway.access(new FakeTime()), member.url("http")))
          .hasValueSatisfying(message -> assertThat(message).contains("whether a quorum answers"));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"error\":\"etcdserver: authentication failed, invalid user ID or password\",\"code\":3}",
        "{\"error\":\"etcdserver: permission denied\",\"code\":7}",
        "{\"error\":\"etcdserver: user name is empty\",\"code\":3}",
        "<html>maintenance</html>"
      })
  void memberThatReportsStatusButRefusesTheReadDoesNotCountAsWithoutQuorum(String refusal)
      throws IOException, InterruptedException {
    try (Counterpart member = new Counterpart(http(200, STATUS), http(400, refusal))) {
      assertThat(objection(EtcdGateway.access(new FakeTime()), member.url("http"))).isPresent();
    }
  }

  @Test
  void memberWithoutTlsCountsAsAlive()
      throws IOException, InterruptedException, NoSuchAlgorithmException {
    SSLContext context = SSLContext.getDefault();
    FakeTime time = new FakeTime();
    EtcdApi.Access access =
        EtcdGateway.access(
            time,
            GatewayLink.over(() -> context),
            new GatewayLogin(Optional.empty(), time, message -> {}));
    try (Counterpart member = new Counterpart(http(400, "plain text"))) {
      assertThat(objection(access, member.url("https"))).isPresent();
    }
  }

  @Test
  void aQuorumThatDoesNotAgreeAndAPortWhereNobodyListensAreNoObstacle()
      throws IOException, InterruptedException {
    EtcdApi.Access access = EtcdGateway.access(new FakeTime());
    String late = "{\"error\":\"etcdserver: request timed out\",\"code\":14}";
    try (Counterpart member = new Counterpart(http(200, STATUS), http(503, late))) {
      assertThat(objection(access, member.url("http"))).isEmpty();
    }
    assertThat(objection(access, "http://127.0.0.1:" + LoopbackPorts.free())).isEmpty();
  }
}
