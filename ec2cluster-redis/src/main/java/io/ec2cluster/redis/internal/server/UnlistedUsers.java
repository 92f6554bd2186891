package io.ec2cluster.redis.internal.server;

import io.ec2cluster.redis.internal.connection.ServerConnection;
import io.ec2cluster.redis.internal.connection.ServerException;
import io.ec2cluster.redis.internal.format.AclUser;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Finds users who can log in to the running server, although the configuration lacks them. */
public record UnlistedUsers(Server server) {
  /** Of those that {@code ACL SETUSER} has made, and no file has. */
  public Optional<String> lossWarning() {
    return names(isSaved().negate())
        .map(
            names ->
                "a restart or a change of primary loses these users of ACL SETUSER: %s. To keep them, add them to redis.users"
                    .formatted(names));
  }

  /** Of those that a file has, as it does after their removal from {@code redis.users}. */
  public Optional<String> accessWarning() {
    return names(isSaved())
        .map(
            names ->
                "these users are not in redis.users, and can still log in on this node: %s. To lock one out, list it with 'rules: -@all'"
                    .formatted(names));
  }

  private Predicate<String> isSaved() {
    return new AclFile(server).defined().stream().map(line -> line.user().name()).toList()
        ::contains;
  }

  private Optional<String> names(Predicate<String> wanted) {
    try (ServerConnection connection = server.open()) {
      List<String> names =
          connection.users().stream()
              .filter(user -> user.rules().contains("on"))
              .map(AclUser::name)
              .filter(name -> !new ApplicationUsers(server).isListed(name))
              .filter(wanted)
              .toList();
      return names.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", names));
    } catch (ServerException unasked) {
      // Without redis.users, redis.admin-user needs no right to ACL.
      return Optional.empty();
    }
  }
}
