package io.ec2cluster.internal.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.net.InetAddresses;
import io.ec2cluster.EnvironmentException;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;

class DemoAddressesIT {
  @Test
  void portIsFreeAtEveryAddress() throws Exception {
    List<String> addresses = DemoAddresses.of(3);

    int port = DemoAddresses.freePort(addresses);

    assertThat(addresses).containsExactly("127.0.0.11", "127.0.0.12", "127.0.0.13");
    for (String address : addresses) {
      try (ServerSocket socket = new ServerSocket(port, 1, InetAddresses.forString(address))) {
        assertThat(socket.isBound()).isTrue();
      }
    }
  }

  @Test
  void addressOfAnotherMachineIsNamedWithWhatToDo() {
    // A network for documentation (RFC 5737).
    assertThatThrownBy(() -> DemoAddresses.freePort(List.of("192.0.2.1")))
        .isInstanceOf(EnvironmentException.class)
        .hasMessageContaining("cannot listen at 192.0.2.1")
        .hasMessageContaining("ip link set lo up");
  }

  @Test
  void usualPortIsKeptUnlessOneAddressHasItInUse() throws Exception {
    List<String> addresses = DemoAddresses.of(3);
    int usual = DemoAddresses.freePort(addresses);

    assertThat(DemoAddresses.portNear(usual, addresses)).isEqualTo(usual);
    try (ServerSocket taken =
        new ServerSocket(usual, 1, InetAddresses.forString(addresses.get(2)))) {
      assertThat(DemoAddresses.portNear(usual, addresses)).isGreaterThan(taken.getLocalPort());
    }
  }
}
