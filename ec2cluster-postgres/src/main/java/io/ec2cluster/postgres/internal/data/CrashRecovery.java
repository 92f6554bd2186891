package io.ec2cluster.postgres.internal.data;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.StepContext;
import java.util.List;

/**
 * Runs the crash recovery in the single-user server, as pg_rewind itself does from 13 on. That
 * server takes no connections and ends when its input ends.
 */
final class CrashRecovery {
  private CrashRecovery() {}

  static void run(Server server, StepContext step) throws InterruptedException {
    step.progress("recovering " + server.data().path() + ", whose server did not stop in order");
    Command command =
        server
            .programs()
            .command(
                "postgres",
                List.of(
                    "--single", "-D", server.layout().configDirectory().toString(), "template1"));
    server
        .programs()
        .require(
            command.within(server.settings().cloneTimeout()),
            "the crash recovery of " + server.data().path());
    if (!server.data().control().cleanlyStopped()) {
      throw new EnvironmentException(
          ("the crash recovery of %s ended, but its control file says '%s': see what else "
                  + "starts a server there, then run this again")
              .formatted(server.data().path(), server.data().control().state()));
    }
  }
}
