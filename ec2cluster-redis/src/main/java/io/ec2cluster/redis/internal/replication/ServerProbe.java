package io.ec2cluster.redis.internal.replication;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.config.DataSize;
import io.ec2cluster.redis.internal.connection.ServerConnection;
import io.ec2cluster.redis.internal.connection.ServerException;
import io.ec2cluster.redis.internal.format.ServerInfo;
import io.ec2cluster.redis.internal.format.ServerVersion;
import io.ec2cluster.redis.internal.server.ClientGate;
import io.ec2cluster.redis.internal.server.MissingData;
import io.ec2cluster.redis.internal.server.MoveAside;
import io.ec2cluster.redis.internal.server.SaveDetector;
import io.ec2cluster.redis.internal.server.Server;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.Probe.Running;
import io.ec2cluster.spi.Reply;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Whether the server runs, and in which role. */
public final class ServerProbe {
  private final Server server;
  private final ReplicaPoolLagCheck lagCheck;

  public ServerProbe(Server server) {
    this.server = server;
    this.lagCheck = new ReplicaPoolLagCheck(server);
  }

  public Probe probe() {
    List<Long> processes = server.processes().all();
    if (processes.isEmpty()) {
      return Probe.of(Running.NO, "no server runs in " + server.layout().directory());
    }
    if (new SaveDetector(server).makesProgress()) {
      return Probe.of(
          Running.UNKNOWN, "the server of " + server.layout().directory() + " saves its data");
    }
    Reply<ServerInfo> reply = server.reply();
    if (reply.answer().isPresent() && reply.answer().get().isLoading()) {
      return Probe.of(
          Running.UNKNOWN, "the server of " + server.layout().directory() + " loads its data");
    }
    if (reply.answer().flatMap(server.demotion()::finalPosition).isPresent()) {
      return Probe.of(
          Running.NO,
          "the server of " + server.layout().directory() + " is demoted for a handover");
    }
    try {
      reply.answer().ifPresent(new MissingData(server)::remember);
    } catch (EnvironmentException unwritable) {
      // Any user may probe. The server keeps the sign until it stops, and the stop insists.
    }
    OptionalLong lag = reply.answer().map(lagCheck::of).orElse(OptionalLong.empty());
    Probe probe = Probe.of(reply.map(info -> Probe.of(Running.YES, description(info, lag))));
    return new Probe(
        probe.running(),
        reply.answer().map(ServerInfo::role).or(() -> preparedRole(reply)),
        Optional.empty(),
        OptionalLong.of(processes.get(0)),
        lag,
        probe.description());
  }

  /**
   * A live server may refuse us, for example because it has too many clients. Then its files show
   * the role.
   */
  private Optional<Role> preparedRole(Reply<ServerInfo> reply) {
    return reply.isAlive() ? new DataOnDisk(server).preparedRole() : Optional.empty();
  }

  private String description(ServerInfo info, OptionalLong lag) {
    String text =
        "%s in %s runs as a %s with %s keys"
            .formatted(
                ServerVersion.of(info), server.layout().directory(), info.rank(), info.keys());
    return info.role() == Role.PRIMARY
        ? text
        : text
            + ", link "
            + info.get("master_link_status")
            + (lag.isPresent() ? ", " + new DataSize(lag.getAsLong()).rounded() + " behind" : "")
            + (new ClientGate(server).isClosed() ? ", closed to clients until DNS has settled" : "")
            + MoveAside.kept(server.persistence().directory())
                .map(files -> ", keeps its old data in " + files)
                .orElse("");
  }

  /** Such a server refuses PING like a write (processCommand in server.c). */
  public boolean hasDiskError() {
    try (ServerConnection connection = server.open()) {
      connection.ask("PING");
      return false;
    } catch (ServerException refused) {
      return refused.text().contains("MISCONF");
    }
  }

  public Optional<String> whyNotReadable() {
    Reply<ServerInfo> reply = server.reply();
    if (reply.answer().isEmpty()) {
      // A server that refuses us still serves its readers, and the refusal says nothing about its
      // link.
      return reply.isAlive() ? Optional.empty() : Optional.of("the server does not answer");
    }
    ServerInfo info = reply.answer().get();
    if (info.isLoading()) {
      return Optional.of("it loads its data");
    }
    if (info.role() == Role.PRIMARY) {
      return Optional.of("it is a primary");
    }
    Optional<String> missing = new MissingModules(server).find(info, false);
    if (missing.isPresent()) {
      return missing;
    }
    if (info.is("master_sync_in_progress")) {
      return Optional.of("it is being synchronised");
    }
    return lagCheck
        .whyBehind(info)
        .or(() -> new MissingData(server).own(info).map(why -> "it " + why));
  }
}
