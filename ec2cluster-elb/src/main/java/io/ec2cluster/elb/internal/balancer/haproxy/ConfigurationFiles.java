package io.ec2cluster.elb.internal.balancer.haproxy;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** The lines of HAProxy's configuration, for what its runtime socket does not tell. */
record ConfigurationFiles(List<String> lines) {
  private static final String VARIABLE = "HAPROXY_CFGFILES";
  private static final Splitter WORDS = Splitter.on(CharMatcher.whitespace()).omitEmptyStrings();

  /**
   * Reads those files that are on this machine and readable. HAProxy lists them in a variable
   * (configuration manual, "Environment variables").
   */
  static ConfigurationFiles read(RuntimeSocket socket) throws InterruptedException {
    String answer = socket.ask("show env " + VARIABLE).strip();
    if (!answer.startsWith(VARIABLE + "=")) {
      return new ConfigurationFiles(List.of());
    }
    Path directory = Path.of(socket.ask("show env PWD").strip().replaceFirst("^PWD=", ""));
    return new ConfigurationFiles(
        Splitter.on(';')
            .splitToStream(answer.substring(VARIABLE.length() + 1))
            .flatMap(file -> linesOf(directory.resolve(file)).stream())
            .toList());
  }

  private static List<String> linesOf(Path file) {
    try {
      return Files.isRegularFile(file)
          ? Files.readAllLines(file, StandardCharsets.ISO_8859_1)
          : List.of();
    } catch (IOException unreadable) {
      return List.of();
    }
  }

  /**
   * Whether one of these backends, or any defaults, have {@code on-marked-down shutdown-sessions}.
   */
  boolean shutsDownSessions(Set<String> backends) {
    boolean applies = false;
    for (String line : lines) {
      List<String> words =
          WORDS.splitToStream(line).takeWhile(word -> !word.startsWith("#")).toList();
      if (words.indexOf("defaults") == 0) {
        applies = true;
      } else if (words.size() > 1 && Set.of("backend", "listen").contains(words.get(0))) {
        applies = backends.contains(words.get(1));
      } else if (applies && words.contains("on-marked-down")) {
        return true;
      }
    }
    return false;
  }
}
