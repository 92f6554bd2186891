package io.ec2cluster.etcd.internal.commands;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.RefusedException;
import io.ec2cluster.etcd.internal.group.GroupMember;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class CutOffCheckTest {
  @Test
  void onlyAnUnreachableMajorityForbidsARestore() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    // Linux drops further attempts to connect while a listener's queue is full.
    try (ServerSocket full = new ServerSocket(0, 1, loopback);
        Socket first = new Socket(loopback, full.getLocalPort());
        Socket second = new Socket(loopback, first.getPort())) {
      GroupMember self = node("a", LoopbackPorts.free());
      GroupMember silent = node("b", second.getPort());

      CutOffCheck.check(List.of(self, silent, node("c", LoopbackPorts.free())), self);
      assertThatThrownBy(
              () -> CutOffCheck.check(List.of(self, silent, node("c", second.getPort())), self))
          .isInstanceOf(RefusedException.class)
          .hasMessageContaining("[b, c] cannot be reached");
    }
  }

  private static GroupMember node(String name, int port) {
    String url = "http://127.0.0.1:" + port;
    return new GroupMember(name, url, url);
  }
}
