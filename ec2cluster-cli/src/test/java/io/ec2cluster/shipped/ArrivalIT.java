package io.ec2cluster.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The program {@code ec2cluster-arrival} judges a node even if its configuration is invalid. */
@Tag("ci")
@Timeout(60)
class ArrivalIT {
  private static final Path PROGRAM =
      Path.of("src/packaging/lib/ec2cluster-arrival").toAbsolutePath();
  private static final Path JAR = Path.of("target/ec2cluster.jar").toAbsolutePath();
  private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");

  @ParameterizedTest
  @CsvSource({"exited, 0, up", "failed, 10, failed"})
  void itPrintsOneWordAndShowsTheLogOfAFailure(
      String state, int exitCode, String word, @TempDir Path folder) throws Exception {
    StandInPrograms machine =
        new StandInPrograms(folder, Map.of("EC2CLUSTER_CONFIG", "wrong.yaml"));
    machine.succeed("echo 'no: [such' >wrong.yaml");
    machine.add(
        "systemctl", "case $* in *SubState*) echo %s ;; *) echo 2 ;; esac".formatted(state));
    machine.add("ec2cluster", "exec '%s' -jar '%s' \"$@\"".formatted(JAVA, JAR));
    machine.add("journalctl", "echo the log");

    assertThat(machine.run(PROGRAM + " ec2cluster-init.service 2>errors"))
        .isEqualTo(new StandInPrograms.Outcome(exitCode, word + "\n"));
    assertThat(Files.readString(folder.resolve("errors")).contains("the log"))
        .isEqualTo(exitCode != 0);
  }
}
