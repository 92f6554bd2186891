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

/**
 * Each guarantee of {@code docs/reference/guarantees.md} names tests, of which one runs for every
 * commit.
 */
class GuaranteesTest {
  /** A paragraph that begins in bold, and the list below it. */
  private static final Pattern GUARANTEE = Pattern.compile("(?m)^\\*\\*.*\\n(\\n(- .*\\n)+)?");

  private static final Pattern TEST = Pattern.compile("`([A-Z]\\w+)(?:\\.(\\w+))?`");
  private static final Pattern LEFT_OUT = Pattern.compile("@Disabled");
  private static final Pattern LONG = Pattern.compile("Tag\\(\"ci\"\\)|@OnHosts");
  private static final Pattern CLASS =
      Pattern.compile("(?m)^(?:\\w+ )*class \\w+(?: extends (\\w+))?");
  private static final Pattern IS_TEST = Pattern.compile("@(Test|ParameterizedTest|Property)\\b");

  private final List<Path> sources = testSources();
  private final List<String> fixed = Files.readAllLines(Path.of("../.ci/fixed"));

  GuaranteesTest() throws IOException {}

  @Test
  void everyGuaranteeHasConditionsLimitsAndATest() throws IOException {
    assertThat(guarantees())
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

    assertThat(tests).hasSizeGreaterThan(30);
    for (MatchResult test : tests) {
      List<Path> files = filesOf(test.group(1));
      assertThat(files).as("the source of %s", test.group()).isNotEmpty();
      for (Path file : files) {
        assertThat(LEFT_OUT.matcher(concerning(Files.readString(file), test.group(2))).find())
            .as("whether %s is left out of CI", test.group())
            .isFalse();
      }
    }
  }

  @Test
  void everyGuaranteeNamesATestOfTheFixedPart() throws IOException {
    List<String> without = new ArrayList<>();
    for (String guarantee : guarantees()) {
      boolean found = false;
      for (MatchResult test :
          TEST.matcher(guarantee.substring(guarantee.indexOf("\n- Test"))).results().toList()) {
        found |= isFixed(test.group(1), test.group(2));
      }
      if (!found) {
        without.add(guarantee.lines().findFirst().orElseThrow());
      }
    }

    assertThat(without)
        .as("the guarantees that name neither a short test nor a class of .ci/fixed")
        .isEmpty();
  }

  @Test
  void aTestIsLongByItsOwnTagOrByThatOfItsClassOrSuperclass() throws IOException {
    assertThat(isFixed("PostgresLifeIT", null)).isTrue();
    assertThat(isFixed("AnswersIT", null)).isTrue();

    assertThat(isFixed("ElbRollIT", "sixRestartsAtOnceAlsoLoseNoRequest")).isFalse();
    assertThat(isFixed("PoolerIT", null)).isFalse();
    assertThat(isFixed("PostgresManualIT", null)).isFalse();
  }

  /** Whether a class has a test that runs for every commit, or has this one. */
  private boolean isFixed(String name, @Nullable String method) throws IOException {
    if (fixed.stream().anyMatch(line -> line.matches("[\\w.]+\\." + name))) {
      return true;
    }
    String source = Files.readString(filesOf(name).getFirst());
    return !isLongClass(name)
        && Splitter.on("\n\n")
            .splitToStream(source)
            .filter(paragraph -> method == null || paragraph.contains(" " + method + "("))
            .anyMatch(IS_TEST.asPredicate().and(LONG.asPredicate().negate()));
  }

  private boolean isLongClass(String name) throws IOException {
    for (Path file : filesOf(name)) {
      String source = Files.readString(file);
      MatchResult declaration = CLASS.matcher(source).results().findFirst().orElseThrow();
      String parent = declaration.group(1);
      if (LONG.matcher(source.substring(0, declaration.start())).find()
          || (parent != null && isLongClass(parent))) {
        return true;
      }
    }
    return false;
  }

  private List<Path> filesOf(String name) {
    return sources.stream().filter(file -> file.endsWith(name + ".java")).toList();
  }

  private static List<String> guarantees() throws IOException {
    return GUARANTEE
        .matcher(Document.read("reference/guarantees.md").text())
        .results()
        .map(MatchResult::group)
        .toList();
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
