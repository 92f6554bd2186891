package io.ec2cluster.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * No regular expression of the product overflows the stack or takes quadratic time on a long text.
 * Java's matcher recurses for each repetition of a group, unless the quantifier is possessive.
 */
@Tag("ci")
class RegularExpressionsTest {
  private static final String SOURCES = "/src/main/java/";
  private static final Pattern CONSTANT = Pattern.compile("static final Pattern (\\w+) =");
  private static final Pattern LITERAL =
      Pattern.compile(
          "\\.(matches|replaceAll|replaceFirst|split|onPattern)\\(\\s*\"((?:[^\"\\\\]|\\\\.)*+)\"\\s*[,)]");

  @Test
  void allTakeLongTexts() throws Exception {
    List<String> faults = new ArrayList<>();
    int tried = 0;

    for (Path file : sources()) {
      for (LongTexts expression : expressions(file)) {
        tried++;
        expression.findFault().ifPresent(fault -> faults.add(file.getFileName() + ": " + fault));
      }
    }

    assertThat(tried).isGreaterThan(150);
    assertThat(faults).isEmpty();
  }

  @Test
  void knownFaultsAreFound() throws Exception {
    Optional<String> deep = new LongTexts(Pattern.compile("a='(?:[^']|'')*'"), false).findFault();
    Optional<String> slow = new LongTexts(Pattern.compile("\\s*\\n"), true).findFault();

    assertThat(deep.orElseThrow()).contains("overflows the stack");
    assertThat(slow.orElseThrow()).contains("is slow");
  }

  private static List<Path> sources() throws IOException {
    List<Path> all = new ArrayList<>();
    for (String module : List.of("core", "postgres", "redis", "etcd", "elb", "rds", "cli")) {
      try (Stream<Path> files = Files.walk(Path.of("../ec2cluster-" + module + SOURCES))) {
        // The stubs of the training run read only what the product itself sends.
        files
            .filter(file -> file.toString().endsWith(".java") && !file.toString().contains("/cds/"))
            .forEach(all::add);
      }
    }
    return all;
  }

  private static List<LongTexts> expressions(Path file) throws Exception {
    String source = Files.readString(file);
    List<LongTexts> found = new ArrayList<>();
    for (Matcher constant = CONSTANT.matcher(source); constant.find(); ) {
      String name = constant.group(1);
      Field field =
          Stream.of(classOf(file).getNestMembers())
              .flatMap(type -> Stream.of(type.getDeclaredFields()))
              .filter(one -> one.getType() == Pattern.class && one.getName().equals(name))
              .findFirst()
              .orElseThrow();
      field.setAccessible(true);
      found.add(new LongTexts((Pattern) field.get(null), searches(source, name)));
    }
    for (Matcher literal = LITERAL.matcher(source); literal.find(); ) {
      Pattern pattern = Pattern.compile(literal.group(2).translateEscapes());
      found.add(new LongTexts(pattern, !literal.group(1).equals("matches")));
    }
    return found;
  }

  /** Whether the source tries the constant at every position of a text. */
  private static boolean searches(String source, String constant) {
    String search = "\\s*\\.(find|results|replaceAll|replaceFirst)\\(";
    String use = "\\b" + constant + "\\)?\\s*\\.matcher\\(";
    return Pattern.compile(use + "[^;]*?\\)" + search).matcher(source).find()
        || Pattern.compile("Matcher (\\w+) =[^;]*" + use)
            .matcher(source)
            .results()
            .anyMatch(named -> Pattern.compile(named.group(1) + search).matcher(source).find());
  }

  private static Class<?> classOf(Path file) throws ClassNotFoundException {
    String path = file.toString();
    int start = path.indexOf(SOURCES) + SOURCES.length();
    return Class.forName(path.substring(start, path.length() - ".java".length()).replace('/', '.'));
  }
}
