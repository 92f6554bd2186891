package io.ec2cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.internal.health.members.WorkRequest;
import io.ec2cluster.internal.plan.NestedStepContext;
import io.ec2cluster.spi.Action;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Step;
import io.ec2cluster.testing.FakeOperationContext;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Exit code 0 means that all was done. */
class ReportTest {
  private static final String ROWS = "900 rows are missing";

  private final Path folder;

  ReportTest(@TempDir Path folder) {
    this.folder = folder;
  }

  @Test
  void aResultThatIsPartlyMissingEndsWith10AndSaysWhatIsLeft() {
    Report report = run(step -> step.notDone(ROWS));

    assertThat(report.exitCode()).isEqualTo(10);
    assertThat(report.left()).containsExactly(ROWS);
    assertThatThrownBy(report::orThrow).hasMessageContaining(ROWS);
  }

  @Test
  void soDoesOneThatANestedStepLeaves() {
    Step inner = Step.named("inner").action(step -> step.notDone(ROWS));

    assertThat(run(step -> NestedStepContext.run(List.of(inner), step)).left())
        .containsExactly(ROWS);
  }

  @Test
  void aSkippedStepLeavesNothing() {
    Report report = run(step -> step.skipped("nobody has to wait"));

    assertThat(report.orThrow().exitCode()).isZero();
    assertThat(report.notes()).containsExactly("nobody has to wait");
  }

  @Test
  void aFailureKeepsItsOwnCode() {
    Report report =
        run(
            step -> step.notDone(ROWS),
            _ -> {
              throw new RefusedException("no");
            });

    assertThat(report.exitCode()).isEqualTo(3);
  }

  @Test
  void aNodeThatHasItsRoleEndsInitWith0() {
    Report report = run(step -> step.notDone(ROWS));

    assertThat(withRole(report, "init").exitCode()).isZero();
    assertThat(withRole(report, "reload").exitCode()).isEqualTo(10);
  }

  @Test
  void aMembersAnswerCarriesWhatItHasLeft() {
    WorkRequest request =
        new WorkRequest(
            "id",
            WorkRequest.Kind.RELOAD,
            "i-2",
            1,
            Optional.empty(),
            false,
            Instant.EPOCH,
            true,
            Optional.empty(),
            false,
            "");

    WorkRequest answer =
        request.answeredBy(run(step -> step.note("reloaded"), step -> step.notDone(ROWS)));

    assertThat(answer.left()).containsExactly("on i-2: " + ROWS);
  }

  private Report run(Action... actions) {
    Plan.Builder plan = Plan.builder();
    for (int index = 0; index < actions.length; index++) {
      plan.step(Step.named("step " + index).action(actions[index]));
    }
    return FakeOperationContext.builder().stateDirectory(folder).build().run(plan.build());
  }

  private static Report withRole(Report report, String operation) {
    return new Report(
        report.engine(),
        operation,
        report.cluster(),
        report.instance(),
        Optional.of("primary"),
        report.epoch(),
        report.outcome(),
        report.message(),
        false,
        report.steps(),
        report.notes(),
        report.conclusion());
  }
}
