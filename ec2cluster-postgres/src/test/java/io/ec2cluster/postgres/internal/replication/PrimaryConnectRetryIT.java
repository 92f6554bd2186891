package io.ec2cluster.postgres.internal.replication;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.Closer;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.ProgressListener;
import io.ec2cluster.Time;
import io.ec2cluster.internal.plan.RunContext;
import io.ec2cluster.postgres.TestCluster;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.PrimaryLocation;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("ci")
class PrimaryConnectRetryIT {
  /** Only between two attempts can the step notice that the primary has been replaced. */
  @Test
  @Timeout(60)
  void oneAttemptOnASilentMachineDoesNotUseUpTheTimeout() throws IOException, InterruptedException {
    try (TestCluster cluster = new TestCluster();
        Closer sockets = Closer.create()) {
      PrimaryLocation primary =
          TestCluster.replicaOf(cluster.node(11), Optional.empty()).get().primary();
      silence(new InetSocketAddress(primary.address(), primary.port()), sockets);
      Node node = cluster.node(12, settings -> settings.connectTimeout(Duration.ofMinutes(10)));
      Server server = cluster.server(node);
      ProgressListener givingUp =
          new ProgressListener() {
            @Override
            public void progress(String step, String message) {
              throw new EnvironmentException("replaced while " + message);
            }
          };
      RunContext step =
          new RunContext("follow", Time.system(), new Random(1), givingUp, note -> {});

      assertThatThrownBy(() -> new PrimaryConnectRetry(server).open(primary, step).close())
          .hasMessageStartingWith("replaced while waiting for the primary");
    }
  }

  /** Linux ignores new connections while the backlog is full. See listen(2). */
  private static void silence(InetSocketAddress address, Closer sockets) throws IOException {
    sockets.register(new ServerSocket()).bind(address, 1);
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 10; i++) {
                sockets.register(new Socket()).connect(address, 500);
              }
            })
        .isInstanceOf(SocketTimeoutException.class);
  }
}
