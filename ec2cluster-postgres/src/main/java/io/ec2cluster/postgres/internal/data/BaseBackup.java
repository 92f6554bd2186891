package io.ec2cluster.postgres.internal.data;

import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.ServerPrograms;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.PrimaryLocation;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Copies the primary with pg_basebackup. The password is in a file, never in an argument. */
public final class BaseBackup {
  private static final String PROGRAM = "pg_basebackup";

  private final Server server;

  public BaseBackup(Server server) {
    this.server = server;
  }

  /** Refuses a copy that would fail or be unusable, before anything is changed. */
  void requirePossible(PrimaryLocation primary, boolean discard) throws InterruptedException {
    server.programs().command(PROGRAM, List.of());
    new CopyCheck(server, primary).requireSamePlatform();
    new Tablespaces(server).requireRoom(primary, discard);
  }

  /** Fills a directory. The log that is written during the copy is streamed through the slot. */
  public void into(Path directory, PrimaryLocation primary, Optional<String> slot, StepContext step)
      throws InterruptedException {
    into(directory, primary, slot, Map.of(), step);
  }

  /** The same, with a folder here for some folders of the primary's tablespaces. */
  public void into(
      Path directory,
      PrimaryLocation primary,
      Optional<String> slot,
      Map<String, String> places,
      StepContext step)
      throws InterruptedException {
    server.login().write();
    Command command = command(directory, primary, slot, places);
    step.progress("copying the data of " + primary.address() + ":" + primary.port());
    CommandResult result = server.programs().run(command);
    if (!result.succeeded()) {
      throw ServerPrograms.failed(
          command,
          "copying the data of the primary %s at %s:%s into %s"
              .formatted(primary.instanceId(), primary.address(), primary.port(), directory),
          result);
    }
  }

  private Command command(
      Path directory, PrimaryLocation primary, Optional<String> slot, Map<String, String> places) {
    // Under the member's name, the stream of the log would count as a replica that confirms
    // commits.
    String source = SourceConninfo.of(server, primary, PROGRAM).text();
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "-D",
                directory.toString(),
                "-d",
                source,
                "-w",
                "-X",
                "stream",
                "--checkpoint=fast"));
    places.forEach((there, here) ->
        arguments.add(
            "--tablespace-mapping=" + there.replace("=", "\\=") + "=" + here.replace("=", "\\=")));
    slot.ifPresent(name -> arguments.addAll(List.of("-S", name)));
    return server.programs().command(PROGRAM, arguments).within(server.settings().cloneTimeout());
  }
}
