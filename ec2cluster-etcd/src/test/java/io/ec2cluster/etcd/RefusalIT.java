package io.ec2cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.etcd.internal.api.EtcdApi;
import io.ec2cluster.etcd.internal.api.EtcdGateway;
import io.ec2cluster.etcd.internal.api.EtcdRefusal;
import io.ec2cluster.internal.os.fake.FakeTime;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A member whose refusals cannot be read in HTTP/1.1. With real etcd that depends on Java's update;
 * this one breaks the protocol for all.
 */
@Timeout(60)
class RefusalIT {
  private final List<String> requests = new CopyOnWriteArrayList<>();

  @ParameterizedTest
  @CsvSource({
    "503, 14, etcdserver: unhealthy cluster",
    "500, 2, etcdserver: re-configuration failed due to not enough started members",
    "400, 9, etcdserver: too many learner members in cluster"
  })
  void changeIsSentOnceAndRefusedInEtcdsWords(int status, int code, String words)
      throws IOException {
    try (ServerSocket server = refusing(status, code, words)) {
      assertThatThrownBy(() -> access().at(url(server)).addLearner("http://10.0.0.9:2380"))
          .hasMessageContaining(words)
          .isInstanceOfSatisfying(
              EtcdRefusal.class, refusal -> assertThat(refusal.isForbiddenNow()).isTrue());
      assertThat(requests).hasSize(1);
    }
  }

  @Test
  void readsAreRefusedInEtcdsWords() throws IOException, InterruptedException {
    try (ServerSocket server = refusing(403, 7, "etcdserver: permission denied")) {
      assertThatThrownBy(() -> access().at(url(server)).get("key"))
          .isInstanceOf(EtcdRefusal.class)
          .hasMessageContaining("etcdserver: permission denied");
      assertThat(access().replies(List.of(url(server))).toString()).contains("permission denied");
    }
  }

  private static EtcdApi.Access access() {
    return EtcdGateway.access(new FakeTime());
  }

  private static String url(ServerSocket server) {
    return "http://127.0.0.1:" + server.getLocalPort();
  }

  private ServerSocket refusing(int status, int code, String words) throws IOException {
    ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
    String refusal =
        "HTTP/1.0 %d No\r\n\r\n{\"error\":\"%s\",\"code\":%d}".formatted(status, words, code);
    new Thread(() -> serve(server, refusal)).start();
    return server;
  }

  private void serve(ServerSocket server, String refusal) {
    List<Socket> clients = new ArrayList<>();
    try {
      while (!server.isClosed()) {
        Socket client = server.accept();
        clients.add(client);
        String request =
            String.valueOf(
                new BufferedReader(
                        new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8))
                    .readLine());
        requests.add(request);
        String answer = request.endsWith("HTTP/1.0") ? refusal : "broken\r\n\r\n";
        client.getOutputStream().write(answer.getBytes(StandardCharsets.UTF_8));
        client.shutdownOutput();
      }
    } catch (IOException over) {
      // Not earlier: closing with an unread request would reset the connection.
      clients.forEach(RefusalIT::close);
    }
  }

  private static void close(Socket client) {
    try {
      client.close();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
