package io.ec2cluster.postgres.internal.access;

import io.ec2cluster.host.Passwords;
import io.ec2cluster.internal.shared.Warnings;
import io.ec2cluster.postgres.internal.format.SqlQuoting;
import io.ec2cluster.postgres.internal.server.Server;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The users that have left the configuration since it last worked here, and can still log in. */
public final class RemovedUsers {
  private static final String LOGINS =
      "SELECT rolname FROM pg_roles WHERE rolcanlogin AND rolname IN (%s) ORDER BY 1;";

  private RemovedUsers() {}

  /** Asks the server only if a user was removed. Call it before the configuration is accepted. */
  public static List<String> warnings(Server server) throws InterruptedException {
    Set<String> configured = server.settings().users().keySet();
    String removed =
        server.inUse().notedUsers().stream()
            .filter(name -> !configured.contains(name))
            .flatMap(name -> Stream.of(name, Passwords.alternate(name)))
            .filter(name -> !configured.contains(name))
            .map(SqlQuoting::literal)
            .collect(Collectors.joining(", "));
    if (removed.isEmpty()) {
      return List.of();
    }
    return server.sql().probeOrFail(LOGINS.formatted(removed)).stream()
        .map(row -> Warnings.of(stays(row.get(0), false)))
        .toList();
  }

  static String stays(String name, boolean wasAdmin) {
    return "the user '%s' stays%s, and can still log in wherever a line of hba lets it. To end that, run ALTER ROLE %s NOLOGIN on the primary"
        .formatted(
            name, wasAdmin ? " without its rights as admin" : "", SqlQuoting.identifier(name));
  }
}
