package io.ec2cluster.etcd.internal.commands;

import io.ec2cluster.RefusedException;
import io.ec2cluster.etcd.internal.group.GroupMember;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.util.List;

/** Keeps a node that is cut off from giving up a cluster that still serves on the other side. */
final class CutOffCheck {
  private static final int TIMEOUT_MILLIS = 2000;

  private CutOffCheck() {}

  /**
   * Refuses if the nodes that cannot be reached could be a quorum.
   *
   * @param nodes all nodes of the group
   */
  static void check(List<GroupMember> nodes, GroupMember self) {
    List<String> unknown =
        nodes.stream()
            .filter(node -> !node.equals(self) && !isReached(URI.create(node.clientUrl())))
            .map(GroupMember::name)
            .toList();
    // This node may be a replacement that is no member yet.
    if (!unknown.isEmpty() && unknown.size() > (nodes.size() - 1) / 2) {
      throw new RefusedException(
          "%s cannot be reached from here, and may be a quorum that still serves clients. Restore on a node that reaches them. If they are lost, make sure that they are switched off, and add --accept-data-loss. Nothing was changed"
              .formatted(unknown));
    }
  }

  /** A refused connection shows that the machine is there, and that etcd does not listen. */
  private static boolean isReached(URI url) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(url.getHost(), url.getPort()), TIMEOUT_MILLIS);
      return true;
    } catch (IOException failure) {
      return failure instanceof ConnectException
          && String.valueOf(failure.getMessage()).contains("refused");
    }
  }
}
