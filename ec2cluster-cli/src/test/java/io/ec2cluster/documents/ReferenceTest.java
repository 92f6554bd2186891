package io.ec2cluster.documents;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.CaseFormat;
import io.ec2cluster.Outcome;
import io.ec2cluster.cli.DocumentedProgram;
import io.ec2cluster.spi.EngineModule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code docs/reference/commands.md} says what the code says. */
class ReferenceTest {
  private static final Path WRITTEN = Path.of("target", "commands.md");

  private static final String REMEDY =
      "to replace it: cp ec2cluster-cli/target/commands.md docs/reference/commands.md";

  private final DocumentedProgram program = DocumentedProgram.installed();

  @Test
  void theReferenceIsWhatTheCodeDeclares() throws IOException {
    String text = Reference.of(program);
    Files.createDirectories(WRITTEN.getParent());
    Files.writeString(WRITTEN, text);

    String kept = Document.read("reference/commands.md").text();

    assertThat(text.lines().filter(line -> kept.lines().noneMatch(line::equals)))
        .as("lines that docs/reference/commands.md lacks; " + REMEDY)
        .isEmpty();
    assertThat(kept.equals(text)).as("docs/reference/commands.md is the same; " + REMEDY).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void everyOutcomeStandsBesideItsExitCode(Outcome outcome) throws IOException {
    String word = CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.LOWER_HYPHEN, outcome.name());

    assertThat(Document.read("reference/configuration.md").text())
        .containsPattern("\\| %d[, 0-9]* \\| `%s` \\|".formatted(outcome.exitCode(), word));
  }

  @Test
  void everyEngineOfTheProjectIsInIt() {
    assertThat(program.engines())
        .extracting(EngineModule::id)
        .containsExactly("elb", "etcd", "postgres", "rds", "redis", "script");
  }

  @Test
  void nothingInItIsWithoutAMeaning() {
    assertThat(Reference.of(program)).doesNotContain("|  ", "`: \n", "`:  ").doesNotContain("null");
  }
}
