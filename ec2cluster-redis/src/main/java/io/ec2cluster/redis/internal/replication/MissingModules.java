package io.ec2cluster.redis.internal.replication;

import com.google.common.collect.Sets;
import io.ec2cluster.redis.internal.connection.ServerConnection;
import io.ec2cluster.redis.internal.connection.ServerException;
import io.ec2cluster.redis.internal.format.ServerInfo;
import io.ec2cluster.redis.internal.server.Server;
import io.ec2cluster.role.Role;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the modules that a replica's primary has loaded, and the replica has not. Such a replica
 * refuses their commands, also those that its primary sends.
 */
public final class MissingModules {
  private static final Duration INTERVAL = Duration.ofSeconds(30);

  /** Short, because the primary may be frozen. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** By the replica's directory. For the whole process, because an agent makes its nodes anew. */
  private static final Map<Path, Answer> LAST = new ConcurrentHashMap<>();

  /** The primary's modules when it last answered, and when which server was last asked. */
  private record Answer(Set<String> modules, String primary, long asked) {}

  private final Server server;

  public MissingModules(Server server) {
    this.server = server;
  }

  /**
   * What a running replica lacks, and what to do.
   *
   * @param fresh whether to ask the primary now
   */
  public Optional<String> find(boolean fresh) {
    return server.reply().answer().flatMap(own -> find(own, fresh));
  }

  Optional<String> find(ServerInfo own, boolean fresh) {
    if (own.role() == Role.PRIMARY) {
      LAST.remove(server.layout().directory());
      return Optional.empty();
    }
    Set<String> lacked = new TreeSet<>(Sets.difference(ofPrimary(own, fresh), own.modules()));
    return lacked.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "it lacks modules that the primary has loaded (%s): load them on that node"
                .formatted(String.join(", ", lacked)));
  }

  private Set<String> ofPrimary(ServerInfo own, boolean fresh) {
    long now = server.context().time().nanos();
    Answer last = LAST.getOrDefault(server.layout().directory(), new Answer(Set.of(), "", now));
    boolean recent = last.primary().equals(own.rank()) && now - last.asked() < INTERVAL.toNanos();
    if (own.followsNobody() || (recent && !fresh)) {
      return last.modules();
    }
    Answer next = new Answer(ask(own).orElse(last.modules()), own.rank(), now);
    LAST.put(server.layout().directory(), next);
    return next.modules();
  }

  private Optional<Set<String>> ask(ServerInfo own) {
    ServerConnection.Address primary =
        server.address(own.get("master_host"), (int) own.number("master_port"));
    try (ServerConnection connection = ServerConnection.open(primary, TIMEOUT)) {
      return Optional.of(connection.info().modules());
    } catch (ServerException silent) {
      return Optional.empty();
    }
  }
}
