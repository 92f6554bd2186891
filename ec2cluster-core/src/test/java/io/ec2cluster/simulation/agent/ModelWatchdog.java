package io.ec2cluster.simulation.agent;

import java.time.Duration;
import java.util.Optional;

/** Does what the shell script of {@link Watchdog} does, with the same files. */
final class ModelWatchdog {
  private static final Duration PAUSE = Duration.ofMillis(250);
  private static final long TICK = Duration.ofMillis(10).toNanos();

  private final Host host;
  private Optional<Object> process = Optional.empty();

  ModelWatchdog(Host host) {
    this.host = host;
  }

  boolean runs() {
    return process.isPresent();
  }

  void start() {
    if (!runs()) {
      process = Optional.of(new Object());
      round(process);
    }
  }

  void end() {
    process = Optional.empty();
  }

  private void round(Optional<Object> own) {
    if (!process.equals(own)) {
      return;
    }
    if (host.files.findEndingWith("write-lease.retired").isPresent()) {
      end();
      return;
    }
    if (!host.isFrozen() && host.server.hasProcess() && !leaseLasts()) {
      host.cluster.log(host, "the watchdog kills the server");
      host.killServer();
    }
    host.cluster.loop.after(PAUSE, () -> round(own));
  }

  private boolean leaseLasts() {
    String line = host.files.findEndingWith("write-lease").orElse("0").strip();
    String end = line.substring(line.indexOf(' ') + 1);
    return end.equals("endless") || host.cluster.loop.nanos() / TICK < Long.parseLong(end);
  }
}
