package io.ec2cluster.postgres.internal.server;

import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.role.Role;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names the source of a standby cluster's data. It is the text of {@code standby.signal}, which the
 * server ignores, and deletes when it is promoted. So the data alone says whether it follows, and
 * no configuration turns a promoted cluster back.
 *
 * @param from the source's repository
 * @param stanza the source's name there
 */
public record StandbySignal(String from, String stanza) {
  private static final String FILE = "standby.signal";
  private static final Pattern FORM =
      Pattern.compile("ec2cluster standby of ([\\w.-]+) in (\\S+)\n");

  /** Empty for the data of a primary or of an ordinary replica. */
  public static Optional<StandbySignal> find(Server server) {
    Path file = server.data().path().resolve(FILE);
    Matcher found = FORM.matcher(file.toFile().length() == 0 ? "" : OwnedFiles.readVerbatim(file));
    return found.matches()
        ? Optional.of(new StandbySignal(found.group(2), found.group(1)))
        : Optional.empty();
  }

  /** The role in which the server runs, if the role record gives this one. */
  public static Role serverRole(Server server, Role role) {
    return find(server).isPresent() ? Role.REPLICA : role;
  }

  public void write(Server server, Path data) {
    server
        .files()
        .write(data.resolve(FILE), "ec2cluster standby of %s in %s\n".formatted(stanza, from));
  }

  /** Makes it the data of an ordinary replica. */
  public static void clear(Server server) {
    server.files().write(server.data().path().resolve(FILE), "");
  }
}
