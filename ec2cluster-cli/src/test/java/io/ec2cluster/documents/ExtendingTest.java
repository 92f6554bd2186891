package io.ec2cluster.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** {@code docs/applications/extending.md} agrees with the projects that the build compiles. */
class ExtendingTest {
  private static final Path PROJECT = Path.of("src", "it", "memcached");

  @Test
  void theFilesShownAreThoseOfTheProject() throws IOException {
    Map<String, String> files = Document.read("applications/extending.md").files();
    String cron = "src/main/java/com/example/CronEngine.java";

    assertThat(PROJECT.resolveSibling("first").resolve(cron)).hasContent(files.remove(cron));
    assertThat(files)
        .containsKeys("config.yaml", "node.json")
        .allSatisfy((name, text) -> assertThat(PROJECT.resolve(name)).hasContent(text));
  }

  @Test
  void theEngineHasFewerThan150Lines() throws IOException {
    long lines = 0;
    try (Stream<Path> files = Files.walk(PROJECT.resolve("src/main/java"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        lines +=
            Files.readAllLines(file).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("import "))
                .count();
      }
    }

    assertThat(lines).isBetween(50L, 149L);
  }
}
