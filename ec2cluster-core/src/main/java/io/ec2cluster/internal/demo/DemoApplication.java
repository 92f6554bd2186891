package io.ec2cluster.internal.demo;

import io.ec2cluster.UsageException;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.Commands;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;

/** How a developer's application uses a kept demo. An engine's {@code DemoServers} implement it. */
public interface DemoApplication {
  String USER = "app";

  /** It is no secret: the demo listens only on loopback addresses. */
  String PASSWORD = "demo";

  /**
   * Throws a {@link io.ec2cluster.UsageException} if the servers cannot work in a place.
   *
   * @param parent where the demo will create its directory
   * @param nodeDirectory as long as a node's directory will be; it does not exist
   */
  void checkPlace(Path parent, Path nodeDirectory) throws InterruptedException;

  /** The usual port of the servers. */
  int port();

  /** The usual port of the agents. */
  int agentPort();

  /** The keys that are added to the engine's section of a node, or replaced in it. */
  Map<String, Object> keys(String address, Path passwordFile, Ports ports);

  /** What clients connect to, by a short label. */
  Map<String, String> urls(String writers, String readers, Ports ports);

  /**
   * The ports of one demo.
   *
   * @param addresses those of the nodes
   * @param chosen maps a usual port to the one that this demo has in its place
   */
  record Ports(List<String> addresses, IntUnaryOperator chosen) {
    public int of(int usual) {
      return chosen.applyAsInt(usual);
    }

    /** A port on all nodes, as a list with commas. */
    public String onAllNodes(int usual) {
      return addresses.stream()
          .map(address -> address + ":" + of(usual))
          .collect(Collectors.joining(","));
    }
  }

  /** Refuses a folder that the servers' user cannot enter. */
  static void requireEntry(Commands commands, String user, Path parent)
      throws InterruptedException {
    List<String> enter = List.of("test", "-x", parent.toString());
    if (!commands.run(Command.of(enter).as(Optional.of(user))).succeeded()) {
      throw new UsageException(
          ("user '%s', as whom the servers run, cannot enter %s: choose a place with "
                  + "--directory that every user can enter")
              .formatted(user, parent));
    }
  }
}
