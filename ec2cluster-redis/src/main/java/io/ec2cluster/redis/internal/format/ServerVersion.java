package io.ec2cluster.redis.internal.format;

import com.google.common.primitives.Ints;
import io.ec2cluster.EnvironmentException;

/**
 * A server's version. Valkey reports its own version and the version of Redis with which it is
 * compatible.
 *
 * @param name {@code Redis} or {@code Valkey}
 * @param text the software's own version
 * @param major the major version of Redis with which it is compatible
 * @param minor the minor version of that Redis
 */
public record ServerVersion(String name, String text, int major, int minor) {
  private static final int OLDEST_MAJOR = 6;
  private static final int OLDEST_MINOR = 2;

  public static ServerVersion of(ServerInfo info) {
    String compatible = info.get("redis_version");
    String[] parts = compatible.split("\\.", -1);
    Integer major = Ints.tryParse(parts[0]);
    Integer minor = parts.length > 1 ? Ints.tryParse(parts[1]) : null;
    boolean valkey = info.find("valkey_version").isPresent();
    return new ServerVersion(
        valkey ? "Valkey" : "Redis",
        info.find("valkey_version").orElse(compatible),
        major == null ? 0 : major,
        minor == null ? 0 : minor);
  }

  /**
   * Refuses a version that lacks what the operations need ({@code CLIENT PAUSE … WRITE}, {@code
   * CONFIG SET port}).
   */
  public void require() {
    boolean old = major < OLDEST_MAJOR || (major == OLDEST_MAJOR && minor < OLDEST_MINOR);
    if (old || text.equals("6.2.0")) {
      throw new EnvironmentException(
          "the server is " + this + ": Redis 6.2.1 or newer, or Valkey, is needed");
    }
  }

  @Override
  public String toString() {
    return name + " " + text;
  }
}
