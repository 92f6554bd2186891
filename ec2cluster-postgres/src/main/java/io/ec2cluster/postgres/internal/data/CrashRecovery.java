package io.ec2cluster.postgres.internal.data;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.postgres.internal.format.ErrorText;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.ServerPrograms;
import io.ec2cluster.postgres.internal.server.StaleLockFiles;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.StepContext;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Runs the crash recovery in the single-user server, as pg_rewind itself does from 13 on. That
 * server takes no connections and ends when its input ends.
 */
final class CrashRecovery {
  /** How the server says that its log or its pages are damaged (source, {@code xlogrecovery.c}). */
  private static final Pattern DAMAGE =
      Pattern.compile(
          "PANIC: |(?m:^)(?>.*?FATAL: ).*(could not (locate|read|access status)|invalid (page|checkpoint)|checksum"
              + "|required WAL directory|WAL ends before)");

  private static final Pattern SHORTAGE =
      Pattern.compile("No space left on device|out of memory|Cannot allocate memory");

  private CrashRecovery() {}

  /**
   * Recovers the data.
   *
   * @return why the server has given up, as with a log that is damaged or missing; empty if it is
   *     done
   * @throws EnvironmentException if it has failed for another reason, such as a wrong setting
   */
  static Optional<String> run(Server server, StepContext step) throws InterruptedException {
    step.progress("recovering " + server.data().path() + ", whose server did not stop in order");
    StaleLockFiles.remove(server);
    String settings = server.layout().configDirectory().toString();
    Command command =
        server
            .programs()
            .command(
                "postgres",
                List.of(
                    "--single",
                    "-D",
                    settings,
                    "-c",
                    "lc_messages=C",
                    "-c",
                    "log_destination=stderr",
                    "template1"))
            .within(server.settings().cloneTimeout());
    CommandResult result = server.programs().run(command);
    if (!result.succeeded()) {
      EnvironmentException failure =
          ServerPrograms.failed(command, "the crash recovery of " + server.data().path(), result);
      if (result.timedOut() || !showsDamage(result.errors())) {
        throw failure;
      }
      return Optional.of(ErrorText.inOneLine(String.valueOf(failure.getMessage())));
    }
    if (!server.data().control().cleanlyStopped()) {
      throw new EnvironmentException(
          ("the crash recovery of %s ended, but its control file says '%s': see what else "
                  + "starts a server there, then run this again")
              .formatted(server.data().path(), server.data().control().state()));
    }
    return Optional.empty();
  }

  /** Whether the server's messages show that the data cannot be recovered. */
  static boolean showsDamage(String messages) {
    return DAMAGE.matcher(messages).find() && !SHORTAGE.matcher(messages).find();
  }
}
