package io.ec2cluster.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The classes, test methods and scripts that the manual names exist. */
class NamedCodeTest {
  private static final Path PROJECT = Path.of("..");
  private static final Pattern NAMED = Pattern.compile("`([A-Z][a-z]\\w*[A-Z]\\w*)(?:\\.(\\w+))?`");

  /** Names from Java, AWS and other tools that look like the project's classes. */
  private static final Set<String> FOREIGN =
      Set.of("NoClassDefFoundError", "SendCommand", "ServiceLoader", "ServicesResourceTransformer");

  private final List<Path> sources = new ArrayList<>();

  NamedCodeTest() throws IOException {
    try (Stream<Path> modules = Files.list(PROJECT)) {
      for (Path root : modules.map(at -> at.resolve("src")).filter(Files::isDirectory).toList()) {
        try (Stream<Path> files = Files.walk(root)) {
          files.forEach(sources::add);
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "reference/guarantees.md",
        "internals/architecture.md",
        "internals/design-notes.md",
        "internals/contributing.md",
        "applications/extending.md"
      })
  void everyNamedClassAndMethodExists(String page) throws IOException {
    String text = Document.read(page).text();

    assertThat(text).containsPattern(NAMED);
    assertThat(missing(text)).isEmpty();
  }

  @Test
  void aMissingClassOrMethodIsReported() throws IOException {
    String text = "`NoSuchTest`, `LinksTest.noSuchMethod`, `LinksTest.everyLinkLeadsSomewhere`";

    assertThat(missing(text)).containsExactly("`NoSuchTest`", "`LinksTest.noSuchMethod`");
  }

  @Test
  void everyFolderInTheArchitectureTablesExists() throws IOException {
    List<String> folders =
        Document.read("internals/architecture.md")
            .text()
            .lines()
            .filter(line -> line.startsWith("|") && !line.startsWith("|-"))
            .map(row -> row.replaceFirst("[^|]*\\|$", ""))
            .flatMap(cells -> Pattern.compile("`([\\w/]+)`").matcher(cells).results())
            .map(found -> found.group(1))
            .toList();

    assertThat(folders)
        .hasSizeGreaterThan(50)
        .allMatch(folder -> sources.stream().anyMatch(source -> source.endsWith(folder)));
  }

  @Test
  void contributingListsExactlyTheScriptsOfCi() throws IOException {
    String table =
        Document.read("internals/contributing.md")
            .text()
            .replaceFirst("(?s).*### Scripts(.*?)\n#.*", "$1");
    Stream<String> listed =
        Pattern.compile("(?m)^\\| `([\\w-]+)/?` ").matcher(table).results().map(at -> at.group(1));

    try (Stream<Path> scripts = Files.list(PROJECT.resolve(".ci"))) {
      assertThat(listed)
          .containsExactlyInAnyOrderElementsOf(
              scripts.map(script -> String.valueOf(script.getFileName())).toList());
    }
  }

  private List<String> missing(String text) throws IOException {
    List<String> missing = new ArrayList<>();
    for (MatchResult named : NAMED.matcher(text).results().toList()) {
      if (!FOREIGN.contains(named.group(1)) && !exists(named)) {
        missing.add(named.group());
      }
    }
    return missing;
  }

  private boolean exists(MatchResult named) throws IOException {
    String method = named.group(2);
    for (Path source : sources) {
      if (source.endsWith(named.group(1) + ".java")
          && (method == null || Files.readString(source).contains(" " + method + "("))) {
        return true;
      }
    }
    return false;
  }
}
