package io.ec2cluster.internal.health.view;

import io.ec2cluster.UsageException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Where an agent listens. */
public record AgentAddress(String host, int port) {
  private static final int DEFAULT_PORT = 8008;
  private static final int HIGHEST_PORT = 65535;
  private static final Pattern FORM =
      Pattern.compile("(?:([\\w.-]{1,254})|\\[([\\w:.%]{2,64})\\])(?::(\\d{1,5}))?");

  /**
   * Reads {@code HOST[:PORT],...}.
   *
   * @throws UsageException if it has another form
   */
  public static List<AgentAddress> parseAll(String text) {
    String[] words = text.split(",", -1);
    if (words.length > PrimaryTracker.MOST_MEMBERS) {
      throw new UsageException(
          "found %d addresses of agents: expected at most %d; two are enough"
              .formatted(words.length, PrimaryTracker.MOST_MEMBERS));
    }
    return Stream.of(words).map(word -> parse(word.strip())).distinct().toList();
  }

  private static AgentAddress parse(String text) {
    Matcher form = FORM.matcher(text);
    if (form.matches()) {
      int port = form.group(3) == null ? DEFAULT_PORT : Integer.parseInt(form.group(3));
      if (port > 0 && port <= HIGHEST_PORT) {
        return new AgentAddress(form.group(1) == null ? form.group(2) : form.group(1), port);
      }
    }
    throw new UsageException(
        "found '%s' as the address of an agent: expected HOST or HOST:PORT, such as primary.maindb.example.com, 10.0.0.5:8008 or [fd00::5]"
            .formatted(text));
  }

  @Override
  public String toString() {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }
}
