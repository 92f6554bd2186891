package io.ec2cluster.rds.internal.haproxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.os.fake.LoopbackPorts;
import io.ec2cluster.rds.internal.haproxy.HaproxySettings.HealthCheck;
import io.ec2cluster.rds.internal.haproxy.Proxy.Server;
import io.ec2cluster.testing.standin.InstalledProgram;
import io.ec2cluster.testing.standin.PackagedServer;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A real HAProxy goes on taking the engines' servers for up, by the checks of the file. */
@Timeout(60)
@Tag("ci")
class EngineCheckIT {
  @ParameterizedTest
  @CsvSource({"mysql, false, ENGINE", "mysql, true, ENGINE", "mariadb, false, TCP"})
  void mySqlNeverLocksOutWhoChecksIt(
      String engine, boolean otherPlugin, HealthCheck check, @TempDir Path folder)
      throws IOException, InterruptedException {
    try (MySqlLoginStandIn server = MySqlLoginStandIn.open(otherPlugin)) {
      Process haproxy = start(folder, engine, check, server.port());
      try {
        server.awaitClients(20);

        assertThat(server.isBlocked()).isFalse();
        assertThat(status(folder)).startsWith("UP");
      } finally {
        InstalledProgram.end(haproxy);
      }
    }
  }

  /** It answers an SSLRequest, and refuses everything that comes without TLS, as RDS 15 does. */
  @Test
  void postgresIsUpWhereItTakesTlsAlone(@TempDir Path folder)
      throws IOException, InterruptedException {
    try (ServerSocket door = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      Semaphore asked = new Semaphore(0);
      Thread thread = new Thread(() -> demandTls(door, asked), "door of PostgreSQL");
      thread.setDaemon(true);
      thread.start();
      Process haproxy = start(folder, "postgres", HealthCheck.ENGINE, door.getLocalPort());
      try {
        // HAProxy begins a check when it has judged the one before.
        asked.acquire(3);

        assertThat(status(folder)).isEqualTo("UP L7OK");
      } finally {
        InstalledProgram.end(haproxy);
      }
    }
  }

  private static void demandTls(ServerSocket door, Semaphore asked) {
    while (!door.isClosed()) {
      try (Socket client = door.accept()) {
        asked.release();
        DataInputStream in = new DataInputStream(client.getInputStream());
        in.readInt();
        client.getOutputStream().write(in.readInt() == 80877103 ? 'S' : 'E');
      } catch (IOException gone) {
        // HAProxy hung up, or the test is over.
      }
    }
  }

  private static Process start(Path folder, String engine, HealthCheck check, int port)
      throws IOException {
    HaproxySettings settings =
        new HaproxySettings(
            folder.resolve("cluster1.cfg"),
            List.of(),
            Optional.of("127.0.0.1:" + LoopbackPorts.free()),
            check,
            Optional.empty(),
            Duration.ofMillis(100),
            Duration.ofHours(1),
            Optional.empty(),
            Duration.ZERO);
    Proxy proxy =
        new Proxy(
            "cluster1",
            engine,
            List.of(new Server("s1", "127.0.0.1", port)),
            Optional.empty(),
            Set.of());
    Path file = folder.resolve("cluster1.cfg");
    Files.writeString(
        file,
        "global\n    stats socket %s/sock level admin%n%s"
            .formatted(folder, ProxyText.of(proxy, settings)));
    return new ProcessBuilder(
            PackagedServer.HAPROXY.program("haproxy").toString(), "-db", "-f", file.toString())
        .redirectErrorStream(true)
        .redirectOutput(folder.resolve("haproxy.log").toFile())
        .start();
  }

  /**
   * The server's status and that of its last check, which HAProxy marks with "* " while the next
   * one runs (management guide, check_status).
   */
  private static String status(Path folder) throws IOException {
    try (SocketChannel socket = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      socket.connect(UnixDomainSocketAddress.of(folder.resolve("sock")));
      socket.write(ByteBuffer.wrap("show stat\n".getBytes(StandardCharsets.US_ASCII)));
      String answer =
          new String(Channels.newInputStream(socket).readAllBytes(), StandardCharsets.UTF_8);
      List<String> names = List.of(answer.lines().findFirst().orElse("").split(",", -1));
      return answer
          .lines()
          .map(line -> line.split(",", -1))
          .filter(row -> row.length > 1 && row[1].equals("s1"))
          .map(row -> row[names.indexOf("status")] + " " + row[names.indexOf("check_status")])
          .map(status -> status.replace("* ", ""))
          .findFirst()
          .orElse("");
    }
  }
}
