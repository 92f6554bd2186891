package io.ec2cluster.cli.internal.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.Report.StepOutcome;
import io.ec2cluster.Report.StepReport;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ResultPrinterTest {
  private static final String TABLE = "orders\u001b[2J";

  private final StringWriter shown = new StringWriter();
  private final Terminal terminal =
      new Terminal(new PrintWriter(shown), new PrintWriter(shown), false, false);
  private final ResultPrinter printer =
      new ResultPrinter(
          terminal, Colours.of(terminal, Map.of()), GlobalOptions.OutputForm.TEXT, false);

  @Test
  void whatIsLeftComesLastAndOnce() {
    assertThat(printer.report(report(Outcome.DONE))).isEqualTo(10);

    assertThat(shown.toString())
        .containsOnlyOnce("skipped")
        .endsWith("ec2cluster: not done: skipped orders\\u001b[2J\n");
  }

  @Test
  void aNameCannotSteerTheTerminal() {
    for (Outcome outcome : List.of(Outcome.DONE, Outcome.REFUSED)) {
      var _ = printer.report(report(outcome));
    }

    assertThat(shown.toString()).contains("refused: orders").doesNotContain("\u001b");
  }

  private static Report report(Outcome outcome) {
    String left = "skipped " + TABLE;
    return new Report(
        "postgres",
        "restore",
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        OptionalLong.empty(),
        outcome,
        TABLE,
        false,
        List.of(
            new StepReport(
                "merge", "", StepOutcome.NOT_DONE, Duration.ZERO, left, Optional.empty())),
        List.of(left, "merged " + TABLE),
        Optional.of("repeat it for " + TABLE));
  }
}
