package io.ec2cluster.internal.health.view;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AgentConnectionTest {
  @Test
  void anAnswerThatEndsEarlyIsAFailureOfTheConnection() throws IOException {
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        AgentConnection connection =
            new AgentConnection(
                new AgentAddress("127.0.0.1", listener.getLocalPort()), Optional.empty());
        Socket agent = listener.accept()) {
      agent
          .getOutputStream()
          .write("HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\n{}".getBytes(US_ASCII));
      agent.shutdownOutput();

      assertThatThrownBy(() -> connection.get("topology", Duration.ZERO))
          .isInstanceOf(EOFException.class)
          .hasMessageContaining("in the middle of the answer");
    }
  }
}
