package io.ec2cluster.internal.os.process;

import com.google.common.base.Splitter;
import com.google.common.primitives.Ints;
import io.ec2cluster.EnvironmentException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A user of the operating system.
 *
 * @param name the login name
 * @param uid the user id
 * @param gid the id of the primary group
 * @param home the home directory
 */
record OsUser(String name, int uid, int gid, String home) {
  private static final Path PASSWD = Path.of("/etc/passwd");

  /** Finds a user in the local password file. */
  static Optional<OsUser> findLocal(String name) {
    try (Stream<String> lines = Files.lines(PASSWD)) {
      return lines.flatMap(line -> parse(line).stream()).filter(a -> a.name.equals(name)).findAny();
    } catch (IOException failure) {
      throw new EnvironmentException(
          "cannot read " + PASSWD + " to look for user '" + name + "': " + failure.getMessage(),
          failure);
    }
  }

  /** Parses a line of the password file (passwd(5)); empty if it is invalid. */
  static Optional<OsUser> parse(String line) {
    List<String> fields = Splitter.on(':').splitToList(line);
    if (fields.size() < 6) {
      return Optional.empty();
    }
    Integer uid = Ints.tryParse(fields.get(2));
    Integer gid = Ints.tryParse(fields.get(3));
    return uid == null || gid == null
        ? Optional.empty()
        : Optional.of(new OsUser(fields.get(0), uid, gid, fields.get(5)));
  }
}
