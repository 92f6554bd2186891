package io.ec2cluster.redis.internal.server;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.redis.internal.format.ServerInfo;
import io.ec2cluster.redis.internal.format.ShutdownRecord;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Path;
import java.util.Optional;

/**
 * How far the data of a replica goes that was restarted in order, until it reaches its primary. A
 * server takes its offset from an RDB file, but not from an append-only file (server.c,
 * loadDataFromDisk).
 */
public final class LoadedPosition {
  private final Server server;
  private final Path note;

  public LoadedPosition(Server server) {
    this.server = server;
    this.note = server.stateFile("loaded");
  }

  /** Called when the server has loaded what it saved at this shutdown. */
  void remember(ShutdownRecord stopped, StepContext step) {
    try {
      server
          .ask()
          .filter(LoadedPosition::hasOnlyItsFiles)
          .ifPresent(info -> server.writeState(note, run(info) + stopped.text()));
    } catch (EnvironmentException unwritten) {
      step.note("it cannot take over until it has reached its primary: " + unwritten.getMessage());
    }
  }

  /** Empty unless this very run of the server still has what it has loaded. */
  public Optional<ShutdownRecord> of(ServerInfo info) {
    return hasOnlyItsFiles(info) && OwnedFiles.read(note).startsWith(run(info))
        ? ShutdownRecord.read(note)
        : Optional.empty();
  }

  private static String run(ServerInfo info) {
    return "run=" + info.get("run_id") + "\n";
  }

  private static boolean hasOnlyItsFiles(ServerInfo info) {
    return !info.knowsPosition() && info.hasNeverLinked();
  }
}
