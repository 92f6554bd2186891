package io.ec2cluster.documents;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Each guarantee of {@code docs/reference/guarantees.md} names tests, and these run. */
class GuaranteesTest {
  /** A paragraph that begins in bold, and the list below it. */
  private static final Pattern GUARANTEE = Pattern.compile("(?m)^\\*\\*.*\\n(\\n(- .*\\n)+)?");

  private static final Pattern TEST = Pattern.compile("`([A-Z]\\w+)(?:\\.(\\w+))?`");
  private static final Pattern LEFT_OUT = Pattern.compile("@Disabled");

  @Test
  void everyGuaranteeHasConditionsLimitsAndATest() throws IOException {
    List<String> guarantees =
        GUARANTEE
            .matcher(Document.read("reference/guarantees.md").text())
            .results()
            .map(MatchResult::group)
            .toList();

    assertThat(guarantees)
        .hasSizeGreaterThan(10)
        .allSatisfy(guarantee ->
            assertThat(guarantee)
                .contains("\n- Conditions: ", "\n- Limits: ")
                .containsPattern("\n- Tests?: `[A-Z]\\w+"));
  }

  @Test
  void noTestOfAGuaranteeIsLeftOut() throws IOException {
    List<MatchResult> tests =
        Document.read("reference/guarantees.md")
            .text()
            .lines()
            .filter(line -> line.startsWith("- Test"))
            .flatMap(line -> TEST.matcher(line).results())
            .toList();
    List<Path> sources = testSources();

    assertThat(tests).hasSizeGreaterThan(30);
    for (MatchResult test : tests) {
      List<Path> files =
          sources.stream().filter(file -> file.endsWith(test.group(1) + ".java")).toList();
      assertThat(files).as("the source of %s", test.group()).isNotEmpty();
      for (Path file : files) {
        assertThat(LEFT_OUT.matcher(concerning(Files.readString(file), test.group(2))).find())
            .as("whether %s is left out of CI", test.group())
            .isFalse();
      }
    }
  }

  /** A whole class, or the paragraphs that declare the class and one of its methods. */
  private static String concerning(String source, @Nullable String method) {
    if (method == null) {
      return source;
    }
    Pattern declaration = Pattern.compile("(?m)^(\\w+ )*class |^  \\S+ " + method + "\\(");
    return Splitter.on("\n\n")
        .splitToStream(source)
        .filter(declaration.asPredicate())
        .collect(joining());
  }

  private static List<Path> testSources() throws IOException {
    List<Path> sources = new ArrayList<>();
    try (DirectoryStream<Path> modules = Files.newDirectoryStream(Path.of(".."), "ec2cluster-*")) {
      for (Path module : modules) {
        try (Stream<Path> files = Files.walk(module.resolve("src/test/java"))) {
          files.forEach(sources::add);
        }
      }
    }
    return sources;
  }
}
