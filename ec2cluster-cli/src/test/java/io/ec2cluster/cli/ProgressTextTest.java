package io.ec2cluster.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.ProgressListener;
import io.ec2cluster.Report;
import io.ec2cluster.Report.StepOutcome;
import io.ec2cluster.Time;
import io.ec2cluster.cli.internal.output.Colours;
import io.ec2cluster.cli.internal.output.ProgressText;
import io.ec2cluster.cli.internal.output.Terminal;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProgressTextTest {
  private final StringWriter err = new StringWriter();
  private final SteppingTime time = new SteppingTime();

  @Test
  void inLogsEveryStepThatEndedIsOneAsciiLine() {
    ProgressText progress = progress(false, false);

    progress.stepStarted("claim", "claim the role");
    progress.stepEnded(FakeCore.step("claim", "", StepOutcome.DONE, ""));
    progress.stepStarted("start", "start");
    progress.stepEnded(FakeCore.step("start", "", StepOutcome.FAILED, "port 5432 is taken"));
    progress.stepEnded(FakeCore.step("claim", "", StepOutcome.UNDO_FAILED, ""));

    assertThat(err.toString())
        .isEqualTo(
            """
            done: claim (1.2 s)
            failed: start (1.2 s): port 5432 is taken
            undo failed: claim (1.2 s)
            """);
  }

  @Test
  void inLogsTheMessagesOfStepAreThinnedOut() {
    ProgressText progress = progress(false, false);

    progress.stepStarted("wait", "");
    for (int second = 0; second < 25; second++) {
      progress.progress("wait", "no primary for " + second + " s");
      time.pass(Duration.ofSeconds(1));
    }

    assertThat(err.toString())
        .isEqualTo(
            """
            wait: no primary for 0 s
            wait: no primary for 10 s
            wait: no primary for 20 s
            """);
  }

  @Test
  void outsideOfStepsEveryMessageIsShown() {
    ProgressText progress = progress(false, false);

    progress.progress("demo", "node-1  primary\nnode-2  replica");
    progress.progress("demo", "done");

    assertThat(err.toString()).isEqualTo("node-1  primary\nnode-2  replica\ndone\n");
  }

  @Test
  void whatBackEndWaitsForIsShownWithTheStepThatRuns() {
    ProgressText progress = progress(false, false);

    progress.progress("Route 53", "Route 53 ListResourceRecordSets: throttled");
    progress.stepStarted("claim", "");
    progress.progress("Route 53", "Route 53 ChangeResourceRecordSets: throttled");

    assertThat(err.toString())
        .isEqualTo(
            """
            Route 53 ListResourceRecordSets: throttled
            claim: Route 53 ChangeResourceRecordSets: throttled
            """);
  }

  @Test
  void ofPlanThatIsOnlyShownNothingButItsWaitsAreShown() {
    ProgressListener waits = new OperationCommand.WithoutSteps(progress(false, false));

    waits.stepStarted("claim", "");
    waits.progress("Route 53", "Route 53 ListResourceRecordSets: throttled");
    waits.stepEnded(FakeCore.step("claim", "", StepOutcome.PLANNED, ""));

    assertThat(err.toString()).isEqualTo("Route 53 ListResourceRecordSets: throttled\n");
  }

  @Test
  void onTerminalTheRunningStepIsWrittenOver() {
    ProgressText progress = progress(true, false);

    progress.stepStarted("clone", "");
    progress.progress("clone", "12%\nof much");
    progress.progress("clone", "x".repeat(200));
    progress.stepEnded(FakeCore.step("clone", "", StepOutcome.DONE, ""));

    assertThat(err.toString())
        .isEqualTo(
            unwrapped("clone …")
                + unwrapped("clone: 12% of much")
                + unwrapped("clone: " + "x".repeat(72))
                + "\r\u001b[K✓ clone (1.2 s)\n");
  }

  @Test
  void whatIsSaidBesideARunningStepHasALineOfItsOwn() {
    ProgressText progress = progress(true, false);

    progress.stepStarted("clone", "");
    progress.printAside("ending");

    assertThat(err.toString()).isEqualTo(unwrapped("clone …") + "\r\u001b[Kending\n");
  }

  @Test
  void onTerminalTheFiguresOfALongWaitAreKept() {
    ProgressText progress = progress(true, false);

    progress.stepStarted("check that the replica follows", "");
    progress.progress(
        "", "waiting for the primary's data (5 s of 24 h; limit: redis.sync-timeout)");

    assertThat(err.toString())
        .endsWith(
            unwrapped(
                "check that the replica follows: waiti… (5 s of 24 h; limit: redis.sync-timeout)"));
  }

  /** A line that stays one line, however narrow the terminal is. */
  private static String unwrapped(String text) {
    return "\r\u001b[K\u001b[?7l" + text + "\u001b[?7h";
  }

  @Test
  void coloursAreSeparateFromWritingOver() {
    ProgressText progress = progress(true, true);

    progress.stepEnded(FakeCore.step("start", "", StepOutcome.FAILED, "why"));

    assertThat(err.toString()).isEqualTo("\r\u001b[K\u001b[31m✗\u001b[0m start (1.2 s): why\n");
  }

  @Test
  void aStepIsShownByItsTitle() {
    ProgressText progress = progress(false, false);

    progress.stepStarted("end the call", "");
    progress.progress("end the call", "waiting");
    progress.stepEnded(FakeCore.step("end the call", "", StepOutcome.DONE, ""));

    assertThat(err.toString())
        .isEqualTo(
            "collect the other node's result: waiting\ndone: collect the other node's "
                + "result (1.2 s)\n");
  }

  @Test
  void theStepThatRunsCanBeAsked() {
    ProgressText progress = progress(false, false);

    assertThat(progress.activity()).isEmpty();
    progress.stepStarted("clone", "");
    assertThat(progress.activity()).contains("clone");
    progress.stepEnded(FakeCore.step("clone", "", StepOutcome.DONE, ""));
    assertThat(progress.activity()).isEmpty();
  }

  @Test
  void onTerminalAChangeLeavesOnlyItsPhases() {
    assertThat(handover(true, false, StepOutcome.DONE))
        .containsExactly("✓ prepare the handover (2.0 s)", "✓ stop the server (3.0 s)");
  }

  @ParameterizedTest
  @CsvSource({
    "false, false, DONE",
    "true, true, DONE",
    "true, false, FAILED",
    "true, false, INTERRUPTED"
  })
  void logsVerboseAndFailuresHaveEveryStep(boolean interactive, boolean verbose, StepOutcome last) {
    assertThat(String.join("\n", handover(interactive, verbose, last)))
        .containsSubsequence("write a checkpoint", "hook", "stop postgres", "prove it", "the last");
  }

  @Test
  void aStepThatWasNotDoneIsNeverHidden() {
    assertThat(handover(true, false, StepOutcome.NOT_DONE))
        .hasSize(3)
        .contains("! the last (1.2 s)");
  }

  /** The lines that stay on the screen. */
  private List<String> handover(boolean interactive, boolean verbose, StepOutcome last) {
    progress(interactive, false)
        .show(
            "handover",
            verbose,
            listener -> {
              for (String step :
                  List.of("write a checkpoint", "hook", "stop postgres", "prove it", "the last")) {
                listener.stepStarted(step, "");
                time.pass(Duration.ofSeconds(1));
                listener.stepEnded(
                    FakeCore.step(step, "", step.equals("the last") ? last : StepOutcome.DONE, ""));
              }
              return new Report(
                  "postgres",
                  "handover",
                  Optional.empty(),
                  Optional.empty(),
                  Optional.empty(),
                  OptionalLong.empty(),
                  Outcome.DONE,
                  "",
                  false,
                  List.of(),
                  List.of(),
                  Optional.empty());
            });
    return err.toString().replaceAll("[^\n]*\r\u001b\\[K", "").lines().toList();
  }

  private ProgressText progress(boolean interactive, boolean colours) {
    Terminal terminal =
        new Terminal(
            new PrintWriter(new StringWriter()), new PrintWriter(err), interactive, interactive);
    return new ProgressText(terminal, new Colours(colours), time);
  }

  /** A clock that only a test moves. */
  private static final class SteppingTime implements Time {
    private long nanos;

    void pass(Duration duration) {
      nanos += duration.toNanos();
    }

    @Override
    public Instant now() {
      return Instant.EPOCH;
    }

    @Override
    public long nanos() {
      return nanos;
    }

    @Override
    public void sleep(Duration pause) {
      pass(pause);
    }
  }
}
