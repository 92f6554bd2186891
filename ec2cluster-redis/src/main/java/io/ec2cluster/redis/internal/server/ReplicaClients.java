package io.ec2cluster.redis.internal.server;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.redis.internal.connection.ServerConnection;
import io.ec2cluster.redis.internal.connection.ServerException;
import io.ec2cluster.redis.internal.format.ServerInfo;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.ClientSessions;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The applications' connections to a replica. The server tells the last command of each, even a
 * refused one, but not who got an error (documentation, CLIENT LIST).
 */
public final class ReplicaClients implements ClientSessions {
  /** The flags of a replica, the primary, MONITOR, and a client at the Unix socket. */
  private static final CharMatcher SPARED = CharMatcher.anyOf("SMOU");

  /**
   * A replica accepts them, but only its own subscribers get the message (pubsub.c,
   * publishCommand).
   */
  private static final Set<String> PUBLISHING = Set.of("publish", "spublish");

  private static final Set<String> MAY_WRITE = Set.of("eval", "evalsha", "fcall", "exec");

  /** A guess at how soon a change of the name has spread, if all goes well. */
  private static final Duration QUICK_SPREAD = Duration.ofSeconds(20);

  private final Supplier<Server> server;

  /** The count of refused writes at the last look, if that found no writer. */
  private Optional<String> unexplained = Optional.empty();

  private record Client(String id, long age, String flags, String command) {
    static Client parse(String line) {
      Map<String, String> fields = new HashMap<>();
      for (String field : Splitter.on(' ').split(line)) {
        List<String> pair = Splitter.on('=').limit(2).splitToList(field);
        fields.putIfAbsent(pair.get(0), Iterables.getLast(pair));
      }
      return new Client(
          fields.getOrDefault("id", ""),
          Long.parseLong(fields.getOrDefault("age", "0")),
          fields.getOrDefault("flags", ""),
          fields.getOrDefault("cmd", ""));
    }

    boolean isInTransaction() {
      return flags.contains("x");
    }
  }

  public ReplicaClients(Supplier<Server> server) {
    this.server = server;
  }

  @Override
  public int disconnectWriters() {
    try (ServerConnection connection = server.get().open()) {
      ServerInfo info = connection.info();
      return info.role() == Role.REPLICA
          ? disconnectRefused(connection, info) + disconnectPublishers(connection)
          : 0;
    } catch (ServerException failure) {
      throw failed(failure);
    }
  }

  private int disconnectRefused(ServerConnection connection, ServerInfo info)
      throws ServerException {
    Optional<String> refusals = info.find("errorstat_READONLY");
    if (refusals.isEmpty() || refusals.equals(unexplained)) {
      return 0;
    }
    List<String> writes = writeCommands(connection);
    List<Client> all = clients(connection);
    List<Client> writers = all.stream().filter(one -> writes.contains(one.command())).toList();
    if (writers.isEmpty() && unexplained.isPresent()) {
      writers =
          Stream.concat(firstArrivals(all, info).stream(), lateSuspects(all)).distinct().toList();
    }
    unexplained = writers.isEmpty() ? refusals : Optional.empty();
    disconnect(connection, writers);
    return writers.size();
  }

  private static int disconnectPublishers(ServerConnection connection) throws ServerException {
    if (!connection.ask("INFO", "commandstats").contains("publish:")) {
      return 0;
    }
    List<Client> publishers =
        clients(connection).stream().filter(one -> PUBLISHING.contains(one.command())).toList();
    disconnect(connection, publishers);
    return publishers.size();
  }

  /**
   * Those with scripts or transactions who have stayed for longer than a change of the name takes.
   */
  private Stream<Client> lateSuspects(List<Client> all) {
    OperationContext context = server.get().context();
    Duration spread = context.settings().dns().settle().plus(context.names().primaryTtl());
    return all.stream()
        .filter(one -> MAY_WRITE.contains(one.command()) && one.age() > spread.toSeconds());
  }

  /**
   * A write can hide in a script, in a transaction or before a read. The suspects then are all who
   * came soon after the server's start. A reader is among them only once.
   */
  private List<Client> firstArrivals(List<Client> all, ServerInfo info) {
    Duration soon = server.get().context().names().primaryTtl().plus(QUICK_SPREAD);
    long age = info.number("uptime_in_seconds") - soon.toSeconds();
    // Ages are whole seconds, and our own short connections must not count.
    return age < 2 ? List.of() : all.stream().filter(one -> one.age() > age).toList();
  }

  /** None if our user may not ask. */
  private static List<String> writeCommands(ServerConnection connection) throws ServerException {
    try {
      return connection.list("ACL", "CAT", "write");
    } catch (ServerException failure) {
      if (failure.kind() != ServerException.Kind.DENIED) {
        throw failure;
      }
      return List.of();
    }
  }

  @Override
  public boolean disconnectOlderThan(Duration age) {
    try (ServerConnection connection = server.get().open()) {
      if (connection.info().role() != Role.REPLICA) {
        return false;
      }
      List<Client> old =
          clients(connection).stream().filter(one -> one.age() >= age.toSeconds()).toList();
      disconnect(connection, old.stream().filter(one -> !one.isInTransaction()).toList());
      return old.isEmpty();
    } catch (ServerException failure) {
      throw failed(failure);
    }
  }

  @Override
  public boolean isClosed() {
    return new ClientGate(server.get()).isClosed();
  }

  @Override
  public void open() {
    new ClientGate(server.get()).open();
  }

  private static List<Client> clients(ServerConnection connection) throws ServerException {
    String own = connection.ask("CLIENT", "ID");
    return connection
        .ask("CLIENT", "LIST")
        .lines()
        .map(Client::parse)
        .filter(one -> !one.id().equals(own) && SPARED.matchesNoneOf(one.flags()))
        .toList();
  }

  private static void disconnect(ServerConnection connection, List<Client> clients)
      throws ServerException {
    for (Client client : clients) {
      connection.ask("CLIENT", "KILL", "ID", client.id());
    }
  }

  private static EnvironmentException failed(ServerException failure) {
    return new EnvironmentException(failure.text(), failure);
  }
}
