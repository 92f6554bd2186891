package io.ec2cluster.documents;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.cli.DocumentedProgram;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The configurations that documents show are read by the program without a problem. */
class GettingStartedTest {
  private static final Pattern UNIT = Pattern.compile("ec2cluster-[\\w-]+\\.service");

  private final DocumentedProgram program = DocumentedProgram.installed();

  @Test
  void theTutorialHasOneConfigurationWithFailoverAndBackups() throws IOException {
    assertThat(Document.read("start/getting-started.md").yaml())
        .singleElement()
        .satisfies(this::assertReadable)
        .asString()
        .contains("\nfailover: automatic", "\nbackup:");
  }

  @ParameterizedTest
  @ValueSource(strings = {"redis", "etcd", "rds", "elb"})
  void everyOtherEngineHasAConfigurationThatIsRead(String engine) throws IOException {
    assertThat(Document.read("engines/" + engine + ".md").yaml())
        .anyMatch(text -> ("\n" + text).contains("\n" + engine + ":"))
        .allSatisfy(this::assertReadable);
  }

  @ParameterizedTest
  @ValueSource(strings = {"operate/aws.md", "reference/configuration.md"})
  void theConfigurationsOfTheOtherDocumentsAreRead(String name) throws IOException {
    assertThat(Document.read(name).yaml()).isNotEmpty().allSatisfy(this::assertReadable);
  }

  @Test
  void aWrongConfigurationIsNoticed() {
    List<String> problems = program.problems("a.yaml", "engine: redis\nredis:\n  prot: 6379\n");

    assertThat(problems).singleElement().asString().contains("a.yaml:3", "prot", "port");
  }

  @Test
  void theUnitsThatAreEnabledAreThere() throws IOException {
    StringBuilder text = new StringBuilder();
    for (String page :
        List.of(
            "start/getting-started.md", "engines/redis.md", "engines/etcd.md", "engines/elb.md")) {
      text.append(Document.read(page).text());
    }
    Stream<String> named = UNIT.matcher(text).results().map(found -> found.group());

    assertThat(named.distinct().toList())
        .hasSizeGreaterThan(3)
        .allSatisfy(file ->
            assertThat(Files.exists(Path.of("..", "ec2cluster-cli/deploy/systemd", file)))
                .isTrue());
  }

  /** The package brings them: README.Debian lists each, and no unit tells anybody to copy it. */
  @Test
  void noUnitOfThePackageIsToBeCopied() throws IOException {
    String readme = Files.readString(Path.of("src/packaging/deb/README.Debian"));
    try (DirectoryStream<Path> units =
        Files.newDirectoryStream(
            Path.of("../ec2cluster-cli/deploy/systemd"), "*.{service,timer}")) {
      for (Path unit : units) {
        String name = unit.getFileName().toString();
        assertThat(unit).content().contains("The package installs it");
        assertThat(readme).contains(name.replaceFirst("(pool-check|disks).service", "$1.timer"));
      }
    }
  }

  private void assertReadable(String configuration) {
    // Files of secrets are the user's.
    assertThat(program.problems("config.yaml", configuration))
        .as(configuration)
        .filteredOn(problem -> !problem.endsWith("it does not exist"))
        .isEmpty();
  }
}
