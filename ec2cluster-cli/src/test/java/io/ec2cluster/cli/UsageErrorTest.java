package io.ec2cluster.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.spi.EngineCatalog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UsageErrorTest {
  private final FakeCore core =
      new FakeCore(EngineCatalog.of(new BoxModule(), new DatabaseModule("postgres")));
  private final Console console = Console.toFile(core);

  @ParameterizedTest
  @CsvSource({
    "postgre, unknown command 'postgre', 'postgres', ec2cluster --help",
    "lid show, unknown command 'lid', 'box lid', ec2cluster --help",
    "box fil, unknown command 'fil', 'fill', ec2cluster box --help",
    "box lid shwo, unknown command 'shwo', 'show', ec2cluster box lid --help",
    "box fill --forse x, unknown option '--forse', '--force', ec2cluster box fill --help",
    "--conf x box fill x, unknown option '--conf', '--config', ec2cluster --help",
    "config shwo, unknown command 'shwo', 'show', ec2cluster config --help",
    "demo dry-run, unknown command 'dry-run', '--dry-run', ec2cluster demo --help",
    "demo postgrse, unknown command 'postgrse', 'postgres', ec2cluster demo --help",
  })
  void anUnknownNameIsRefusedWithASuggestion(
      String arguments, String problem, String suggestion, String help) {
    int exitCode = console.run(arguments.split(" "));

    assertThat(exitCode).isEqualTo(2);
    assertThat(console.out()).isEmpty();
    assertThat(console.err())
        .contains(problem, "did you mean", suggestion, "Try '" + help + "'.")
        .doesNotContain("\tat ");
    assertThat(console.err().lines()).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({
    "start, unknown command 'start': type 'ec2cluster init' (",
    "demo ghost, unknown command 'ghost'",
    "logs, journalctl -u ec2cluster-agent",
  })
  void wordsOfOtherToolsLeadToTheCommand(String arguments, String problem) {
    assertThat(console.run(arguments.split(" "))).isEqualTo(2);
    assertThat(console.err()).contains(problem).doesNotContain("did you mean");
    assertThat(core.asked).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "help, Usage: ec2cluster ",
    "help box fill, Usage: ec2cluster box fill",
    "version, ec2cluster ",
  })
  void helpAndVersionAreCommandsToo(String arguments, String shown) {
    assertThat(console.run(arguments.split(" "))).isZero();
    assertThat(console.out()).startsWith(shown);
  }

  @ParameterizedTest
  @CsvSource({
    "box fill, Missing required parameter: 'CONTENT'",
    "box move, Missing required option: '--target",
    "box move --target, Missing required parameter for option '--target'",
    "box move --target a b, unknown argument 'b'",
    "box fill x --timeout, Missing required parameter for option '--timeout'",
    "box, 'ec2cluster box' needs one of: fill",
    "box lid, 'ec2cluster box lid' needs one of: show",
    "config, 'ec2cluster config' needs one of: check",
    "engines --output=xml, --output xml: there is no such form",
  })
  void whatIsMissingOrTooMuchIsNamed(String arguments, String problem) {
    int exitCode = console.run(arguments.split(" "));

    assertThat(exitCode).isEqualTo(2);
    assertThat(console.out()).isEmpty();
    assertThat(console.err()).contains(problem).doesNotContain("\tat ");
    assertThat(core.asked).isEmpty();
  }

  @Test
  void withoutArgumentsTheHelpIsShown() {
    int exitCode = console.run();

    assertThat(exitCode).isEqualTo(2);
    assertThat(console.out()).isEmpty();
    assertThat(console.err()).contains("Usage: ec2cluster", "init", "engines", "postgres");
  }

  @Test
  void usageErrorIsJsonWhereJsonIsWanted() {
    int exitCode = console.run("box", "fil", "--output", "json");

    assertThat(exitCode).isEqualTo(2);
    assertThat(console.out())
        .contains("\"outcome\" : \"bad-usage\"", "\"exitCode\" : 2", "unknown command 'fil'");
  }
}
