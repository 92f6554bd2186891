package io.ec2cluster.documents;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The code in the pages about the library is that of projects which the build runs with Maven. */
class EmbeddingTest {
  private static final Path PROJECTS = Path.of("src", "it");
  private static final Path FIRST = PROJECTS.resolve("first");
  private static final Pattern BLOCK = Pattern.compile("(?ms)^```(xml|text)\\n(.*?)^```$");

  private final Document document;

  EmbeddingTest() throws IOException {
    document = Document.read("applications/embedding.md");
  }

  @Test
  void theOutputShownIsWhatTheProjectsTestExpects() throws IOException {
    String test =
        Files.readString(FIRST.resolve("src/test/java/com/example/FirstClusterTest.java"));

    assertThat(withoutIndentation(test)).contains(blocks("text").get(0));
  }

  @ParameterizedTest
  @CsvSource({
    "applications/embedding.md, 2, embedding",
    "applications/elections.md, 1, embedding",
    "applications/testing.md, 2, spring embedding"
  })
  void everyExampleIsAWholeFileOfAProjectThatTheBuildCompiles(
      String title, int examples, String projects) throws IOException {
    Document page = Document.read(title);

    assertThat(page.java()).hasSize(examples).hasSameElementsAs(page.files().values());
    page.files()
        .forEach((name, text) ->
            assertThat(
                    Splitter.on(' ')
                        .splitToStream(projects)
                        .map(project -> PROJECTS.resolve(project).resolve(name))
                        .filter(Files::exists))
                .singleElement()
                .satisfies(file -> assertThat(file).content().isEqualTo(text)));
  }

  @Test
  void theSpringProjectHasTheDependenciesAndTheUrlOfTheText() throws IOException {
    Path spring = PROJECTS.resolve("spring");
    String jdbc = Document.read("applications/jdbc.md").text();

    for (String page : List.of(jdbc, Document.read("applications/testing.md").text())) {
      String dependency = BLOCK.matcher(page).results().toList().get(0).group(2);
      assertThat(withoutIndentation(Files.readString(spring.resolve("pom.xml"))))
          .contains(withoutIndentation(dependency.replaceFirst(".*<version>.*\\n", "")));
    }
    assertThat(Files.readAllLines(spring.resolve("src/main/resources/application.properties")))
        .filteredOn(line -> line.startsWith("spring."))
        .hasSize(3)
        .allMatch(jdbc::contains);
  }

  @Test
  void theTestThatKillsThePrimaryHasFewerThan30Lines() throws IOException {
    assertThat(
            Files.readAllLines(PROJECTS.resolve("spring/src/test/java/com/example/ShopTest.java")))
        .filteredOn(line -> !line.isBlank())
        .hasSizeLessThan(30);
  }

  private List<String> blocks(String language) {
    return BLOCK
        .matcher(document.text())
        .results()
        .filter(found -> found.group(1).equals(language))
        .map(found -> found.group(2))
        .toList();
  }

  private static String withoutIndentation(String code) {
    return code.lines().map(String::strip).collect(Collectors.joining("\n"));
  }
}
