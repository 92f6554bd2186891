package io.ec2cluster.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code ec2cluster-health} makes of an agent's answers, which are files here. */
@Tag("ci")
class HealthReportIT {
  private static final String PROGRAM =
      Path.of("deploy/systemd/ec2cluster-health").toAbsolutePath().toString();
  private static final String PROBLEM =
      "problem-slot-lost\tproblem slot-lost\t\"a\" $(b)\\nc\\\\n\n";
  private static final String TAKEOVER = "takeover-4\ti-1 has taken over\ttext\n";

  private final Path answer;
  private final Path messages;
  private final StandInPrograms machine;

  HealthReportIT(@TempDir Path folder) throws IOException {
    this.answer = folder.resolve("answer");
    this.messages = Files.createFile(folder.resolve("messages"));
    this.machine =
        new StandInPrograms(
            folder,
            Map.of("FOLDER", ".", "RUNTIME_DIRECTORY", ".", "STATE_DIRECTORY", ".", "AGENT", "."));
    machine.add(
        "curl",
        """
        case $* in
          */primary) [ -e primary ] ;;
          *) if rm busy 2>/dev/null; then echo 202; elif cp answer alarms 2>/dev/null; then echo 200; else echo 000; fi ;;
        esac
        """);
    machine.add("ec2cluster-notify", "[ ! -e outage ] && printf '%s\\n' \"$*\" >>messages");
    machine.add("sleep", "");
  }

  @Test
  void theAgentsMetricsArePassedOnOnceItHasThem() throws Exception {
    assertThat(machine.succeed(PROGRAM)).as("without an agent").isEqualTo("Writable=0\n");
    Files.writeString(answer, "\n");
    assertThat(machine.succeed(PROGRAM)).as("on a replica").isEqualTo("Writable=0\n");

    Files.writeString(answer, "NoCandidate=1 Problems=0\n");
    assertThat(machine.succeed("touch primary busy; " + PROGRAM))
        .isEqualTo("Writable=1 NoCandidate=1 Problems=0\n");
  }

  @Test
  void eachMessageIsSentOnceDespiteAnOutageOfSns() throws Exception {
    Files.writeString(answer, "\n" + PROBLEM + TAKEOVER);

    machine.succeed("touch outage; " + PROGRAM + "; rm outage; " + PROGRAM + "; " + PROGRAM);

    assertThat(messages).hasContent("problem slot-lost \"a\" $(b)\nc\\n\ni-1 has taken over text");
  }

  @Test
  void onlyAProblemIsToldAgainIfItReturns() throws Exception {
    for (String listed : List.of(PROBLEM + TAKEOVER, "", PROBLEM + TAKEOVER)) {
      Files.writeString(answer, "\n" + listed);
      machine.succeed(PROGRAM);
    }

    assertThat(messages)
        .content()
        .containsSubsequence("slot-lost", "slot-lost")
        .containsOnlyOnce("taken over");
  }
}
