package io.ec2cluster.postgres.internal.replication;

import com.google.common.collect.Comparators;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.postgres.internal.connection.ReplicationConnection;
import io.ec2cluster.postgres.internal.format.Lsn;
import io.ec2cluster.postgres.internal.format.PostmasterPidFile;
import io.ec2cluster.postgres.internal.server.DataDirectory;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.ServerState;
import io.ec2cluster.postgres.internal.server.StandbyLimits;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.Reply;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Probes the server without changing anything. */
public final class ServerProbe {
  /** For the primary's position. A dead machine is silent, and a probe can do without the lag. */
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

  /** Longer, because a replica whose lag is not known leaves the pool. */
  private static final Duration FITNESS_TIMEOUT = Duration.ofSeconds(4);

  /** Documentation, "Wait Events of Type IO". Version 17 spells WALWrite as WalWrite. */
  private static final String WRITING_LOG =
      """
      SELECT pid FROM pg_stat_activity
      WHERE wait_event_type = 'IO' AND wait_event ~* '^wal(init)?(write|sync)$';
      """;

  /**
   * The agent asks for the probe and the fitness in a row, and each would log in to the primary.
   */
  private static final Duration POSITION_VALID = Duration.ofMillis(100);

  private final Server server;
  private volatile Optional<PrimaryPosition> last = Optional.empty();

  private record PrimaryPosition(ServerState.Sender sender, Lsn position, long read) {}

  public ServerProbe(Server server) {
    this.server = server;
  }

  public Probe probe() throws InterruptedException {
    if (!server.processes().any()) {
      return Probe.of(Probe.Running.NO, "no server runs in " + server.layout().dataDirectory());
    }
    Reply<ServerState> reply = ServerState.reply(server);
    Optional<PostmasterPidFile> postmaster = server.processes().postmaster();
    OptionalLong pid = postmaster.stream().mapToLong(PostmasterPidFile::pid).findFirst();
    if (reply instanceof Reply.Refusal<ServerState> refusal) {
      Optional<Role> serves = server.data().roleWhileUp(postmaster);
      return new Probe(
          serves.isPresent() ? Probe.Running.YES : Probe.Running.UNKNOWN,
          serves,
          Optional.empty(),
          pid,
          OptionalLong.empty(),
          serves.map(role -> "runs as " + role.label()).orElse("starts or stops")
              + ", and does not let ec2cluster in: "
              + refusal.why());
    }
    return reply
        .answer()
        .map(state -> ofReply(state, pid))
        .orElseGet(
            () ->
                new Probe(
                    Probe.Running.UNKNOWN,
                    Optional.empty(),
                    Optional.empty(),
                    pid,
                    OptionalLong.empty(),
                    "processes " + server.processes().all() + " of a server that does not answer"));
  }

  private Probe ofReply(ServerState state, OptionalLong pid) {
    OptionalLong lag = lag(state, PROBE_TIMEOUT);
    Role role = state.inRecovery() ? Role.REPLICA : Role.PRIMARY;
    String following =
        state.inRecovery()
            ? state
                .sender()
                .map(sender -> ", streams from " + sender.host() + ":" + sender.port())
                .orElse(", does not stream")
            : "";
    return new Probe(
        Probe.Running.YES,
        Optional.of(role),
        Optional.of(state.systemIdentifier()),
        pid,
        lag,
        "PostgreSQL "
            + server.layout().version()
            + " runs as "
            + role.label()
            + following
            + (state.replayPaused() ? ", its replay is paused" : "")
            + (lag.isPresent() ? ", " + lag.getAsLong() + " bytes behind" : "")
            + keptFilesNotice("changes that it had alone", DataDirectory.LOST)
            + keptFilesNotice("its old data", DataDirectory.OLD));
  }

  /** Whether one of the server's processes is writing or syncing its log at this moment. */
  public boolean awaitsDisk() throws InterruptedException {
    return !server.sql().probeOrFail(WRITING_LOG).isEmpty();
  }

  /** What a person may still want to inspect, and has to delete. */
  private String keptFilesNotice(String what, String mark) {
    List<Path> places = server.data().leftovers(mark);
    return places.isEmpty() ? "" : ", keeps " + what + " in " + places.get(0);
  }

  /**
   * Why readers should not be sent here. Readers see what was replayed, so the replayed position is
   * compared with the primary's. A replica that only reads an archive has no primary to ask; it is
   * fit while it replays.
   */
  public Optional<String> whyNotReadable() throws InterruptedException {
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
            "it is %s bytes behind its primary, more than postgres.max-lag, %s"
                .formatted(lag.getAsLong(), server.settings().maxLag()))
        : Optional.empty();
  }

  private OptionalLong lag(ServerState state, Duration timeout) {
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
    try (ReplicationConnection primary =
        ReplicationConnection.tryOpen(
            server.address(sender.host(), sender.port()),
            Comparators.min(timeout, server.settings().connectTimeout()))) {
      Lsn position = primary.identify().position();
      last = Optional.of(new PrimaryPosition(sender, position, server.context().time().nanos()));
      return last;
    } catch (SQLException | EnvironmentException unreachable) {
      // An unknown lag is a valid answer. Callers that need the lag report that it is unknown.
      return Optional.empty();
    }
  }
}
