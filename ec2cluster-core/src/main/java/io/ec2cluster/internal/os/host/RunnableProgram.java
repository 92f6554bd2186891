package io.ec2cluster.internal.os.host;

import io.ec2cluster.doctor.Finding;
import io.ec2cluster.host.Machine;
import java.nio.file.Files;
import java.nio.file.Path;

/** Checks that a program named by a setting exists and is executable, without running it. */
public final class RunnableProgram {
  private RunnableProgram() {}

  /**
   * Checks the program.
   *
   * @param setting the setting that names it, for the advice
   * @param program its path, or a name to look up in the machine's program folders
   */
  public static Finding look(String setting, String program, Machine machine) {
    boolean found =
        program.contains("/")
            ? Files.isRegularFile(Path.of(program)) && Files.isExecutable(Path.of(program))
            : machine.find(program).isPresent();
    return found
        ? Finding.ok(program + " can be run")
        : Finding.problem(
            program
                + (program.contains("/")
                    ? " is no file that this user may execute"
                    : " is in none of the folders of PATH"),
            "install it, make it executable (chmod +x), or correct " + setting);
  }
}
