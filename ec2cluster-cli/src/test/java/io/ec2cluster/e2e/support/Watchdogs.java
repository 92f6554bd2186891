package io.ec2cluster.e2e.support;

import io.ec2cluster.internal.os.process.Proc;
import java.nio.file.Path;
import java.util.List;

/** The watchdogs of automatic failover, which outlive the agents that start them. */
final class Watchdogs {
  private Watchdogs() {}

  /** Those that guard a server below a folder. */
  static List<ProcessHandle> below(Path folder) {
    return ProcessHandle.allProcesses()
        .filter(process -> {
          String command = Proc.read(process.pid(), "cmdline");
          return command.contains("\0ec2cluster-watchdog\0")
              && command.contains("\0" + folder + "/");
        })
        .toList();
  }
}
