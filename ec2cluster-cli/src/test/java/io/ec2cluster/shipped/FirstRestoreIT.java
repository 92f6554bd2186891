package io.ec2cluster.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When {@code ec2cluster-restore} restores, in a group whose oldest instance is i-2. */
@Tag("ci")
@Timeout(60)
class FirstRestoreIT {
  private static final Path PROGRAM = Path.of("deploy/systemd/ec2cluster-restore").toAbsolutePath();
  private static final long SINCE = Instant.parse("2026-01-01T00:00:00Z").getEpochSecond();

  /** From the fifth look at the role record on, the cluster has a primary. */
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          run latest,   i-2, true,    0, 0, --to latest;--to table;
          run noon,     i-2, true,    0, 0, --to noon --accept-data-loss;--to table;
          run latest,   i-2, true,   10, 0, --to latest;--to table;
          run noon,     i-1, true,    0, 0, ''
          run noon,     i-2, exit 10, 0, 0, ''
          run noon,     i-2, exit 5,  0, 0, ''
          run latest,   i-2, true,    5, 5, --to latest;--to latest;--to latest;told;
          run latest,   i-2, [ -s changes ] || exit 11, 0, 0, --to zone --force;--to latest;--to table;
          check latest, i-1, true,    0, 0, new 151;--to latest --dry-run;
          check latest, i-1, true,    3, 1, new 151;--to latest --dry-run;new 151;--to latest --dry-run;new 151;--to latest --dry-run;
          check latest, i-1, exit 5,  0, 1, ''
          check latest, i-1, exit 10, 3, 0, ''
          """)
  void onlyTheOldestNodeOfAClusterThatNeverRanRestores(
      String arguments,
      String self,
      String record,
      int restore,
      int exitCode,
      String changes,
      @TempDir Path folder)
      throws Exception {
    StandInPrograms machine = machine(folder, self, record, restore);

    var outcome = machine.run(">changes; %s %s %d".formatted(PROGRAM, arguments, SINCE));

    assertThat(folder.resolve("changes")).hasContent(changes);
    assertThat(outcome.exitCode()).as(outcome.output()).isEqualTo(exitCode);
  }

  /** EBS is throttled, or the file system's first growth comes before the volume's. */
  @ParameterizedTest
  @CsvSource({
    "[ -e asked ] || { touch asked; exit 254; }, touch room",
    "true, [ ! -e asked ] || touch room; touch asked"
  })
  void roomThatComesLateDoesNotFailTheStack(String volume, String fileSystem, @TempDir Path folder)
      throws Exception {
    StandInPrograms machine = machine(folder, "i-1", "true", 0);
    machine.add("ec2cluster-grow", volume);
    machine.add("systemctl", fileSystem);
    machine.add("ec2cluster", "[ $1 != restore ] || [ -e room ]");

    machine.succeed("%s check latest %d".formatted(PROGRAM, SINCE));
  }

  @Test
  void messageOfAFailedRestoreOutlastsAnOutageOfSns(@TempDir Path folder) throws Exception {
    StandInPrograms machine = machine(folder, "i-2", "true", 5);
    machine.add("ec2cluster-notify", "printf x >>messages; [ $(wc -c <messages) -ge 3 ]");

    assertThat(machine.run("%s run latest %d".formatted(PROGRAM, SINCE)).exitCode()).isEqualTo(5);

    assertThat(folder.resolve("messages")).hasContent("xxx");
  }

  /**
   * The script dies in one of its commands. At its next start this node has the role, or had it.
   */
  @ParameterizedTest
  @CsvSource({
    "restore, false, --to latest;--to table;",
    "restore, true, --to table;",
    "move, false, --to table;",
    "never, false, ''"
  })
  void aRebootNeitherEndsNorRepeatsTheRestore(
      String death, boolean published, String changes, @TempDir Path folder) throws Exception {
    String run = "%s run latest %d".formatted(PROGRAM, SINCE);
    StandInPrograms before = machine(folder, "i-2", "true", 0);
    before.add("ec2cluster", "case $* in node*) ;; *%s*) kill -9 $PPID ;; esac".formatted(death));
    before.succeed(run + " || true");

    machine(folder, "i-2", published ? "exit 10" : "[ \"$5\" = --begun ] || exit 10", 0)
        .succeed(">changes; " + run);

    assertThat(folder.resolve("changes")).hasContent(changes);
  }

  @Test
  void aMoveToTheTableThatKeepsFailingIsLeftForTheNextRun(@TempDir Path folder) throws Exception {
    StandInPrograms machine = machine(folder, "i-2", "true", 0);
    machine.add("ec2cluster", "exit 5");

    int exitCode =
        machine.run("echo restored >first-restore; " + PROGRAM + " run latest 0").exitCode();

    assertThat(exitCode).isEqualTo(5);
    assertThat(folder.resolve("first-restore")).hasContent("restored");
  }

  private static StandInPrograms machine(Path folder, String self, String record, int restore)
      throws IOException {
    StandInPrograms machine =
        new StandInPrograms(
            folder, Map.of("GROUP", "maindb", "PAUSE", "0", "STATE_DIRECTORY", "."));
    machine.add("ec2cluster-metadata", "echo " + self);
    machine.add("aws", "printf '12:01\\ti-1\\n12:00\\ti-2\\n'");
    machine.add("ec2cluster-grow", "printf %s \"$*;\" >>changes");
    machine.add("ec2cluster-notify", "printf 'told;' >>changes");
    machine.add("systemctl", "");
    machine.add("journalctl", "");
    machine.add(
        "ec2cluster",
        """
        case $* in
          *restore-due*) echo >>looks; [ $(wc -l <looks) -lt 5 ] || exit 10; %s ;;
          *restore-size) echo 151 ;;
          "node is-oldest --instance 12:01/i-1 --instance 12:00/i-2") [ %s = i-2 ] || exit 10 ;;
          restore*) shift; printf %%s "$*;" >>changes; exit %d ;;
          *) shift 2; printf %%s "$*;" >>changes ;;
        esac
        """
            .formatted(record, self, restore));
    return machine;
  }
}
