package io.ec2cluster.postgres.internal.replication;

import com.google.common.collect.Comparators;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.config.DataSize;
import io.ec2cluster.postgres.internal.connection.ReplicationConnection;
import io.ec2cluster.postgres.internal.format.Lsn;
import io.ec2cluster.postgres.internal.format.PostmasterPidFile;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.ServerState;
import io.ec2cluster.postgres.internal.server.StandbyLimits;
import io.ec2cluster.spi.Reply;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/** Decides when a replica is too far behind to stay in the pool, or cannot serve its readers. */
final class ReplicaPoolLagCheck {
  /** Longer, because a replica whose lag is not known leaves the pool. */
  private static final Duration FITNESS_TIMEOUT = Duration.ofSeconds(4);

  /** The agent asks for the probe and the fitness in a row, and each would ask the primary. */
  private static final Duration POSITION_VALID = Duration.ofMillis(100);

  private final Server server;
  private volatile Optional<PrimaryPosition> last = Optional.empty();

  private record PrimaryPosition(ServerState.Sender sender, Lsn position, long read) {}

  ReplicaPoolLagCheck(Server server) {
    this.server = server;
  }

  /**
   * Why readers should not be sent here. Readers see what was replayed, so the replayed position is
   * compared with the primary's. A replica that only reads an archive has no primary to ask; it is
   * fit while it replays.
   */
  Optional<String> whyNotReadable() throws InterruptedException {
    Reply<ServerState> reply = ServerState.reply(server);
    Optional<ServerState> state = reply.answer();
    if (state.isEmpty()) {
      // The server is up and only refuses us. Removing it would cut off the readers that it serves.
      return reply.isAlive()
              && server.processes().postmaster().filter(PostmasterPidFile::isUp).isPresent()
          ? Optional.empty()
          : Optional.of("the server does not answer");
    }
    if (!state.get().inRecovery()) {
      return Optional.of("the server is not a replica");
    }
    Optional<String> missing = new MissingExtensions(server).find(false);
    if (missing.isPresent()) {
      return missing;
    }
    Optional<String> lacking =
        state.get().replayPaused() ? StandbyLimits.lacking(server) : Optional.empty();
    if (lacking.isPresent()) {
      return lacking.map(why -> "its replay is paused: " + why);
    }
    boolean streams = new StandbyConfig(server).streams();
    if (!streams) {
      return state.get().replayed().isPresent()
          ? Optional.empty()
          : Optional.of("the server has not replayed anything yet");
    }
    if (state.get().sender().isEmpty()) {
      return Optional.of("the server does not stream from its primary");
    }
    OptionalLong lag = lag(state.get(), FITNESS_TIMEOUT);
    if (lag.isEmpty()) {
      return Optional.of("its lag is not known: the primary could not be asked for its position");
    }
    long most = server.settings().maxLag().bytes();
    return lag.getAsLong() > most
        ? Optional.of(
            "it is %s behind its primary, more than postgres.max-lag, %s"
                .formatted(new DataSize(lag.getAsLong()).rounded(), server.settings().maxLag()))
        : Optional.empty();
  }

  /** In bytes; empty if the primary cannot be asked in time. */
  OptionalLong lag(ServerState state, Duration timeout) {
    if (state.sender().isEmpty() || state.replayed().isEmpty()) {
      return OptionalLong.empty();
    }
    ServerState.Sender sender = state.sender().get();
    long now = server.context().time().nanos();
    return last
        .filter(
            known -> known.sender().equals(sender) && now - known.read() < POSITION_VALID.toNanos())
        .or(() -> askPrimary(sender, timeout))
        .stream()
        .mapToLong(known -> known.position().bytesAheadOf(state.replayed().get()))
        .findAny();
  }

  private Optional<PrimaryPosition> askPrimary(ServerState.Sender sender, Duration timeout) {
    ReplicationConnection.Address primary = server.address(sender.host(), sender.port());
    Time time = server.context().time();
    long end = time.nanos() + timeout.toNanos();
    Optional<PrimaryPosition> found =
        PrimarySession.find(server.settings())
            .flatMap(session -> session.position(primary, ServerProbe.PROBE_TIMEOUT))
            .or(() -> end - time.nanos() > 0 ? logIn(primary, timeout) : Optional.empty())
            .map(position -> new PrimaryPosition(sender, position, time.nanos()));
    last = found;
    return found;
  }

  private Optional<Lsn> logIn(ReplicationConnection.Address address, Duration timeout) {
    try (ReplicationConnection primary =
        ReplicationConnection.tryOpen(
            address, Comparators.min(timeout, server.settings().connectTimeout()))) {
      return Optional.of(primary.identify().position());
    } catch (SQLException | EnvironmentException unreachable) {
      // An unknown lag is a valid answer. Callers that need the lag report that it is unknown.
      return Optional.empty();
    }
  }
}
