package io.ec2cluster.postgres.internal.server;

import io.ec2cluster.host.ServerKill;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.postgres.internal.format.PostmasterPidFile;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.OperationContext;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Ends a server whose data is no longer needed, without PostgreSQL's programs. An immediate
 * shutdown lets the server free its shared memory and semaphores. If it does not end, it is killed.
 */
public final class ImmediateShutdown {
  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private final OperationContext context;
  private final Path dataDirectory;
  private final ServerProcesses processes;

  public ImmediateShutdown(OperationContext context, Path dataDirectory) {
    this.context = context;
    this.dataDirectory = dataDirectory;
    this.processes = new ServerProcesses(dataDirectory);
  }

  public void stop() throws InterruptedException {
    if (processes.all().isEmpty()) {
      return;
    }
    // SIGQUIT is the immediate shutdown (documentation, "Shutting Down the Server"). The shell's
    // built-in kill sends it, because not every system has a program of that name.
    Optional<PostmasterPidFile> postmaster = processes.postmaster();
    if (postmaster.isPresent()) {
      quit(postmaster.get().pid());
    } else {
      for (long pid : processes.all()) {
        quit(pid);
      }
    }
    TimeLimit limit = TimeLimit.of(context.time(), SHUTDOWN_TIMEOUT, "");
    while (!processes.all().isEmpty() && !limit.isOver()) {
      context.time().sleep(POLL_INTERVAL);
    }
    ServerKill.killAll(processes::all, "the server of " + dataDirectory, context.time());
  }

  private void quit(long pid) throws InterruptedException {
    List<String> kill = List.of("/bin/sh", "-c", "kill -QUIT \"$1\"", "kill", String.valueOf(pid));
    context.commands().run(Command.of(kill).within(SHUTDOWN_TIMEOUT));
  }
}
