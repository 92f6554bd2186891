package io.ec2cluster.internal.cloud.local;

import io.ec2cluster.Time;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** A tool of node i-1 that tells one phase and then waits to be killed. */
final class PresenceTool {
  private PresenceTool() {}

  public static void main(String[] arguments) throws IOException {
    LocalPresence presence =
        new LocalPresence(
            new LocalDirectory(Path.of(arguments[0])),
            "i-1",
            "maindb",
            ProcessTable.of(Map.of()),
            Time.system(),
            Optional.empty());
    switch (arguments[1]) {
      case "working" -> presence.working();
      case "starting" -> presence.startingEngine();
      case "stopped" -> presence.engineStopped();
      default -> throw new IllegalArgumentException(arguments[1]);
    }
    System.out.println("told");
    // Ends with its parent at the latest: standard input is closed then.
    System.in.transferTo(System.out);
  }
}
