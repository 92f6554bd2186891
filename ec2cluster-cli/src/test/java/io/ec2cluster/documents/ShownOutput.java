package io.ec2cluster.documents;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Compares a sample of the manual with what the program prints. Names of nodes, numbers, units and
 * the widths of columns may differ. A sample may leave out lines, and has "…" for any text.
 */
public final class ShownOutput {
  private ShownOutput() {}

  /**
   * Asserts that every line of a sample is printed.
   *
   * @param words what only this one of the page's samples contains
   */
  public static void assertPrinted(String page, String words, String output) throws IOException {
    List<String> samples =
        Document.read(page).samples().stream().filter(sample -> sample.contains(words)).toList();
    assertThat(samples).as("the samples of %s with '%s'", page, words).hasSize(1);
    List<String> printed = output.lines().map(ShownOutput::masked).toList();

    for (String line : samples.get(0).lines().filter(line -> !line.isBlank()).toList()) {
      String pattern =
          Splitter.on('…')
              .splitToStream(masked(line))
              .map(Pattern::quote)
              .collect(Collectors.joining(".*"));
      assertThat(printed).as("%s shows '%s'", page, line).anyMatch(text -> text.matches(pattern));
    }
  }

  private static String masked(String line) {
    return line.strip()
        .replaceAll("\\s+", " ")
        .replaceAll("\\b(node|i[-_])\\d+", "NODE")
        .replaceAll("\\b\\d[\\w./:-]*", "#")
        .replaceAll("# (B|[KMG]iB)\\b", "# B")
        .replaceAll("# (ms|s|min)\\b", "# s")
        .replaceAll("# (warning|commit)s", "# $1");
  }
}
