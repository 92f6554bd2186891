package io.ec2cluster.postgres.internal.migration;

import com.google.common.collect.ImmutableList;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Command;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Runs the user's program that holds clients during a switch, and then sends them to the writer.
 */
final class Clients {
  private final Sides sides;
  private final Optional<Path> program;

  Clients(Sides sides, Optional<Path> program) {
    this.sides = sides;
    this.program = program;
  }

  void pause() throws InterruptedException {
    run(List.of("pause"));
  }

  void resume() throws InterruptedException {
    Server server = sides.server();
    Endpoint source = sides.source().endpoint();
    run(
        sides.migration().isSwitched()
            ? List.of(
                "resume", server.serverSettings().ownHost(), String.valueOf(server.layout().port()))
            : List.of("resume", source.host(), String.valueOf(source.port())));
  }

  private void run(List<String> arguments) throws InterruptedException {
    if (program.isPresent()) {
      Command command =
          Command.of(
              ImmutableList.<String>builder()
                  .add(program.get().toString())
                  .addAll(arguments)
                  .build());
      sides
          .server()
          .programs()
          .require(command, "--client-command with '" + arguments.get(0) + "'");
    }
  }
}
