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

  @Test
  void theProjectWithoutAwsIsThatOfTheText() throws IOException {
    String pom = withoutIndentation(Files.readString(FIRST.resolve("pom.xml")));

    assertThat(blocks("xml"))
        .hasSize(2)
        .last()
        .satisfies(excluding -> assertThat(pom).contains(withoutIndentation(excluding)));
  }

  @ParameterizedTest
  @CsvSource({
    "applications/embedding.md, 4, first embedding",
    "applications/elections.md, 1, embedding"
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
  void theSpringProjectHasTheDriversDependencyAndUrlAndNoCodeOfOurs() throws IOException {
    Path spring = PROJECTS.resolve("spring");
    String page = Document.read("applications/jdbc.md").text();

    assertThat(withoutIndentation(Files.readString(spring.resolve("pom.xml"))))
        .contains(withoutIndentation(BLOCK.matcher(page).results().toList().get(0).group(2)));
    assertThat(page)
        .contains(Files.readString(spring.resolve("src/main/resources/application.properties")));
    assertThat(spring.resolve("src/main/java/com/example/Shop.java"))
        .content()
        .doesNotContain("ec2cluster");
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
