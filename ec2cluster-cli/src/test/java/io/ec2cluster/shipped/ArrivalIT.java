package io.ec2cluster.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The verdicts of the program {@code ec2cluster-arrival} that take minutes on a real machine. */
@Tag("ci")
@Timeout(60)
class ArrivalIT {
  private static final Path PROGRAM =
      Path.of("src/packaging/lib/ec2cluster-arrival").toAbsolutePath();

  /** The unit goes through the states, one each time it is asked, and stays in the last. */
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          init, auto-restart exited, 0,  0,  is up
          init, start,               0,  0,  is still at work
          init, start,               11, 11, has no primary
          init, start,               5,  0,  is still at work
          init, auto-restart,        0,  5,  fails again and again
          init, auto-restart,        5,  5,  fails again and again
          init, start failed,        11, 5,  has failed
          init, auto-restart,        11, 11, has no primary
          init, auto-restart,        10, 0,  waits for the data
          init, dead,                11, 0,  waits for the data
          init, dead,                0,  0,  was stopped by hand
          etcd, start,               11, 0,  is still at work
          """)
  void verdictFollowsTheUnitAndTheCluster(
      String unit, String states, int found, int verdict, String message, @TempDir Path folder)
      throws IOException, InterruptedException {
    StandInPrograms machine = new StandInPrograms(folder, Map.of("PATIENCE", "2"));
    machine.succeed("printf '%s\\n' " + states + " >states");
    machine.add(
        "systemctl",
        "case $* in *SubState*) head -n 1 states; sed -i '1{$!d}' states ;; *) echo first ;; esac");
    machine.add("ec2cluster", "echo has no primary; exit " + found);
    machine.add("journalctl", "");

    StandInPrograms.Outcome outcome = machine.run(PROGRAM + " ec2cluster-" + unit + ".service");

    assertThat(outcome.output()).contains(message);
    assertThat(outcome.exitCode()).isEqualTo(verdict);
  }

  @ParameterizedTest
  @CsvSource({
    "0, 40, empty",
    "0, 100, failed",
    "11, 40, failed",
    "13, 40, failed",
    "5, 40, failed"
  })
  void volumeIsGivenUpOnlyIfItIsEmptyAndAnotherNodeIsThePrimary(
      int found, int megabytes, String word, @TempDir Path folder) throws Exception {
    StandInPrograms machine = new StandInPrograms(folder, Map.of());
    machine.add("systemctl", "case $* in *SubState*) echo failed ;; *) echo 2 ;; esac");
    machine.add("ec2cluster", "exit " + found);
    machine.add("du", "echo %d total".formatted(megabytes));
    machine.add("journalctl", "");

    assertThat(machine.run(PROGRAM + " ec2cluster-init.service 2>/dev/null"))
        .isEqualTo(new StandInPrograms.Outcome(5, word + "\n"));
  }

  @Test
  void startThatWasCutOffByHandIsNoFailure(@TempDir Path folder) throws Exception {
    StandInPrograms machine = new StandInPrograms(folder, Map.of("PATIENCE", "0"));
    machine.add("systemctl", "case $* in *SubState*) echo failed ;; *) echo 143 ;; esac");
    machine.add("ec2cluster", "echo has no primary; exit 11");

    assertThat(machine.succeed(PROGRAM + " ec2cluster-init.service"))
        .contains("waits for the data");
  }

  @Test
  void restoreThatEndsJustBeforeTheVerdictIsNoFailure(@TempDir Path folder) throws Exception {
    StandInPrograms machine = new StandInPrograms(folder, Map.of("PATIENCE", "0"));
    machine.add("systemctl", "echo auto-restart");
    machine.add("ec2cluster", "echo has no primary; ! mkdir looked || exit 11");

    assertThat(machine.succeed(PROGRAM + " ec2cluster-init.service")).contains("only just found");
  }
}
