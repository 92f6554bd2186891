package io.ec2cluster.etcd.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Time;
import io.ec2cluster.etcd.internal.api.EtcdGateway;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Probes of a port whose connections are closed without an answer. */
@Timeout(60)
class ClusterProbeIT {
  @ParameterizedTest
  @CsvSource({"1, false", "100, true"})
  void aMemberThatEndsDuringTheCallHasNotRefused(int calls, boolean refuses)
      throws IOException, InterruptedException {
    try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      new Thread(() -> endDuringCall(port, calls)).start();

      ProbeResults seen =
          new ClusterProbe(EtcdGateway.access(Time.system()))
              .probeWhileStopping(List.of("http://127.0.0.1:" + port.getLocalPort()));

      assertThat(seen.refused().isPresent()).isEqualTo(refuses);
    }
  }

  private static void endDuringCall(ServerSocket port, int last) {
    try {
      for (int call = 1; call <= last; call++) {
        try (Socket connection = port.accept()) {
          connection.getInputStream().skipNBytes(1);
          if (call == last) {
            port.close();
          }
        }
      }
    } catch (IOException closed) {
      // The test is over.
    }
  }
}
