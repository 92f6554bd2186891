package io.ec2cluster.redis.internal.server;

import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.host.BootGuard;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * How the server's last run ended. A server removes its pid file when it is shut down (server.c,
 * {@code finishShutdown}), so one that is left proves a crash. A package's pid file proves nothing
 * by its absence: systemd removes it after a crash, and a boot empties its folder. So the package's
 * unit keeps a record of its own.
 */
public final class CrashDetector {
  /** The end of the last line of a server that is shut down, Redis or Valkey. */
  private static final String FAREWELL = "ready to exit, bye bye...";

  private final Server server;

  CrashDetector(Server server) {
    this.server = server;
  }

  /** The file for {@link BootGuard#recording}. */
  public Path record() {
    return server.stateFile("run");
  }

  /** Begins the record for a server that the unit has started before it kept one. */
  public void adopt() {
    if (server.control().usesUnit() && server.isRunning()) {
      server.writeState(record(), BootGuard.RUNNING + "\n");
    }
  }

  /** Forgets how the stopped server ended and how far its data went, because that is replaced. */
  public void forget() {
    server.deleteState(server.stopRecord());
    server.pidFile().ifPresent(server::deleteState);
    server.writeState(record(), BootGuard.STOPPED + "\n");
  }

  /** Whether the server does not run, and has ended without being shut down. */
  public boolean hasCrashed() {
    if (server.isRunning()) {
      return false;
    }
    Optional<Path> pidFile = server.pidFile();
    if (pidFile.isPresent() && Files.exists(pidFile.get())) {
      return true;
    }
    if (server.layout().isOwn()) {
      return false;
    }
    return Files.exists(record())
        ? !OwnedFiles.read(record()).strip().equals(BootGuard.STOPPED)
        : logBreaksOff();
  }

  /**
   * Whether the server's log ends with a shutdown that has saved an RDB file. Any other RDB file
   * may lack writes, however late it was finished (server.c, {@code finishShutdown}).
   */
  public boolean hasSavedAtShutdown() {
    String log = server.logText(0).strip();
    int shutdown = log.lastIndexOf("User requested shutdown");
    return shutdown >= 0
        && log.indexOf("Saving the final RDB snapshot", shutdown) >= 0
        && log.endsWith(FAREWELL)
        && !hasCrashed();
  }

  /** All there is without systemd, or under the guard of an earlier version. */
  private boolean logBreaksOff() {
    String log = server.logText(0).strip();
    return !log.isEmpty() && !log.endsWith(FAREWELL);
  }
}
