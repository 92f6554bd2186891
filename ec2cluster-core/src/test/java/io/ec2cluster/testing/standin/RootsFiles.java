package io.ec2cluster.testing.standin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ec2cluster.host.Machine;
import io.ec2cluster.internal.os.process.ProcessCommands;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Sets up files of several users, which only root can do. */
public final class RootsFiles {
  private RootsFiles() {}

  /** Runs a script in a folder, with a user's name as {@code $1}. Skips the test without root. */
  public static void make(Path folder, String user, String script) throws InterruptedException {
    assumeTrue(Machine.current().privileged(), "needs root");
    CommandResult result =
        new ProcessCommands(Map.of())
            .run(Command.of(List.of("sh", "-ec", "umask 022; " + script, "sh", user)).in(folder));
    assertThat(result.succeeded()).as(result.errors()).isTrue();
  }
}
