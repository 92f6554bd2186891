package io.ec2cluster.redis.internal.server;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.primitives.Ints;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.redis.internal.connection.ServerConnection;
import io.ec2cluster.redis.internal.connection.ServerException;
import io.ec2cluster.redis.internal.connection.ServerException.Kind;
import io.ec2cluster.redis.internal.connection.SidePort;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Changes the settings of a running server where needed, and reads them back. */
public final class RuntimeConfig {
  private static final Pattern SIZE = Pattern.compile("(\\d+)([kmg]b?)?");

  private final ServerConnection connection;

  public RuntimeConfig(ServerConnection connection) {
    this.connection = connection;
  }

  /** The names of the settings whose values differ in the server. */
  public List<String> differing(Map<String, String> wanted) throws ServerException {
    List<String> names = new ArrayList<>();
    for (Map.Entry<String, String> setting : wanted.entrySet()) {
      if (!has(setting.getKey(), setting.getValue())) {
        names.add(setting.getKey());
      }
    }
    return names;
  }

  /**
   * Sets the values that differ.
   *
   * @return the names of the settings that need a restart of the server
   */
  public List<String> apply(Map<String, String> wanted) throws ServerException {
    List<String> immutable = new ArrayList<>();
    for (String name : differing(wanted)) {
      String value = wanted.getOrDefault(name, "");
      try {
        connection.ask("CONFIG", "SET", name, value);
      } catch (ServerException refused) {
        if (refused.kind() != Kind.ERROR) {
          throw refused;
        }
        if (!isImmutable(refused)) {
          throw rejected(name, value, refused);
        }
        immutable.add(name);
        continue;
      }
      requireTaken(name, value);
    }
    return immutable;
  }

  /** The server reveals that only by refusing a value, so it is given the one that it has. */
  public boolean isImmutable(String name, String present) throws ServerException {
    try {
      if (!ServerSettings.SECRET.contains(name)) {
        connection.ask("CONFIG", "SET", name, present);
      }
      return false;
    } catch (ServerException refused) {
      if (refused.kind() != Kind.ERROR) {
        throw refused;
      }
      return isImmutable(refused);
    }
  }

  private boolean has(String name, String value) throws ServerException {
    Optional<String> found = connection.setting(name);
    return found.isPresent() && isSame(name, found.get(), value);
  }

  private void requireTaken(String name, String value) throws ServerException {
    String found = connection.setting(name).orElse("nothing");
    if (!isSame(name, found, value)) {
      throw new EnvironmentException(
          "the server did not take '"
              + name
              + "': "
              + (ServerSettings.SECRET.contains(name)
                  ? "what it gives back is not what was set"
                  : "set to '" + value + "', it gives back '" + found + "'")
              + ". Check redis.settings and the server's log");
    }
  }

  private static boolean isImmutable(ServerException refused) {
    return refused.text().contains("immutable") || refused.text().contains("Unsupported CONFIG");
  }

  private static EnvironmentException rejected(String name, String value, ServerException refused) {
    String shown = ServerSettings.SECRET.contains(name) ? "(hidden)" : value;
    return new EnvironmentException(
        "the server refuses '" + name + " " + shown + "': " + refused.text(), refused);
  }

  /**
   * Compares a value with the one that the server reports. Two settings come back in another order
   * or with additions.
   */
  public static boolean isSame(String name, String found, String wanted) {
    return switch (name) {
      case "port", "tls-port" -> isSame(found, wanted) || isSidePort(found, wanted);
      case "notify-keyspace-events" -> sorted(found).equals(sorted(wanted));
      case "client-output-buffer-limit" -> limits(found).contains(limits(wanted));
      default -> isSame(found, wanted);
    };
  }

  /** Only {@link ClientGate} moves a server back from there. */
  private static boolean isSidePort(String found, String wanted) {
    Integer usual = Ints.tryParse(wanted);
    return usual != null && usual > 0 && found.equals(String.valueOf(SidePort.of(usual)));
  }

  private static String sorted(String letters) {
    char[] all = letters.toCharArray();
    Arrays.sort(all);
    return new String(all);
  }

  private static String limits(String text) {
    List<String> tokens =
        Splitter.on(CharMatcher.whitespace()).omitEmptyStrings().splitToList(text);
    return String.join(
        " ", tokens.stream().map(word -> word.equals("replica") ? "slave" : bytes(word)).toList());
  }

  /** The server reports sizes in bytes, words in lower case and single blanks. */
  private static boolean isSame(String found, String wanted) {
    String one = CharMatcher.whitespace().trimAndCollapseFrom(found, ' ');
    String other = CharMatcher.whitespace().trimAndCollapseFrom(wanted, ' ');
    return Ascii.equalsIgnoreCase(one, other) || (one.matches("\\d+") && bytes(other).equals(one));
  }

  /** {@code 1k} is 1000 bytes, {@code 1kb} 1024 (redis.conf, units). */
  public static String bytes(String size) {
    Matcher matcher = SIZE.matcher(Ascii.toLowerCase(size));
    if (!matcher.matches() || matcher.group(2) == null || matcher.group(1).length() > 12) {
      return size;
    }
    String unit = matcher.group(2);
    long base = unit.length() == 2 ? 1024 : 1000;
    long factor = 1;
    for (int power = "kmg".indexOf(unit.charAt(0)); power >= 0; power--) {
      factor *= base;
    }
    return String.valueOf(Long.parseLong(matcher.group(1)) * factor);
  }
}
