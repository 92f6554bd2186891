package io.ec2cluster.redis.internal.server;

import java.util.ArrayList;
import java.util.List;

/** How a person on this node connects to its server: the password is asked for, and never shown. */
public final class ClientCommand {
  private final Server server;

  public ClientCommand(Server server) {
    this.server = server;
  }

  public List<String> arguments() {
    String software =
        RedisPackages.NAMES.stream()
            .filter(name -> server.layout().program().endsWith(name + "-server"))
            .findFirst()
            .orElse("redis");
    List<String> arguments =
        new ArrayList<>(
            List.of(
                software + "-cli",
                "-h",
                server.serverSettings().ownHost(),
                "-p",
                String.valueOf(new ClientGate(server).port())));
    arguments.addAll(server.tls().ofClient());
    if (!server.settings().adminUser().equals("default")) {
      arguments.addAll(List.of("--user", server.settings().adminUser()));
    }
    if (server.access().password().isPresent()) {
      arguments.add("--askpass");
    }
    return arguments;
  }
}
