package io.ec2cluster.elb.internal.balancer;

import com.google.common.base.Ascii;
import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.internal.os.text.Sha256;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Identifies a load balancer: {@code classic/NAME}, {@code tg/ARN} (or {@code tg/NAME}), or {@code
 * haproxy/BACKEND@ADDRESS}, where the address is the path of the runtime socket or HOST:PORT. All
 * instances have to write it in the same way, because its ledger is found by it.
 *
 * @param kind its kind
 * @param name its name within that kind
 */
public record BalancerId(Kind kind, String name) implements Comparable<BalancerId> {
  private static final String EXPECTED =
      "expected classic/NAME, tg/ARN, tg/NAME or haproxy/BACKEND@SOCKET, where the socket is a path or HOST:PORT";
  private static final int READABLE = 40;

  /** The kinds. */
  public enum Kind {
    /** A classic Elastic Load Balancer. */
    CLASSIC,
    /** A target group of an application or network load balancer. */
    TG,
    /** A backend of HAProxy. */
    HAPROXY;

    String keyword() {
      return Ascii.toLowerCase(name());
    }
  }

  /**
   * Parses an id.
   *
   * @throws IllegalArgumentException if it is not valid; the message says what was expected
   */
  public static BalancerId parse(String text) {
    int slash = text.indexOf('/');
    String word = slash < 0 ? "" : text.substring(0, slash);
    String name = text.substring(slash + 1);
    Kind kind =
        Arrays.stream(Kind.values())
            .filter(one -> one.keyword().equals(word))
            .findFirst()
            .orElseThrow(() -> wrong(text));
    if (name.isBlank() || !name.equals(name.strip())) {
      throw wrong(text);
    }
    if (kind == Kind.HAPROXY && (name.indexOf('@') < 1 || name.endsWith("@"))) {
      throw wrong(text);
    }
    return new BalancerId(kind, name);
  }

  private static IllegalArgumentException wrong(String text) {
    return new IllegalArgumentException("found '" + text + "', " + EXPECTED);
  }

  /**
   * The key of its ledger: as much of the name as fits into a DNS label, and a hash of the whole
   * id.
   */
  public RecordKey ledger() {
    return RecordKey.of("elb", kind.keyword(), label());
  }

  /** The key of the roll whose first load balancer this is. */
  public RecordKey roll() {
    return RecordKey.of("elb", "roll", label());
  }

  /** The key of what that roll is doing now. */
  public RecordKey rollJournal() {
    return RecordKey.of("elb", "rolling", label());
  }

  /** The key of the record that says which fleet uses the others. */
  public RecordKey fleet() {
    return RecordKey.of("elb", "fleet", label());
  }

  private String label() {
    String readable =
        Ascii.toLowerCase(name).replaceAll("[^a-z0-9]+", "-").replaceAll("^-+|-+$", "");
    String end = readable.substring(Math.max(0, readable.length() - READABLE));
    String hash = Sha256.prefix(toString(), 12);
    return List.of(end.replaceAll("^-+", ""), hash).stream()
        .filter(part -> !part.isEmpty())
        .collect(Collectors.joining("-"));
  }

  /** The order in which turns are taken. It is the same on every instance. */
  @Override
  public int compareTo(BalancerId other) {
    return toString().compareTo(other.toString());
  }

  @Override
  public String toString() {
    return kind.keyword() + "/" + name;
  }
}
