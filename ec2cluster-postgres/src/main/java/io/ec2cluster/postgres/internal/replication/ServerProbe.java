package io.ec2cluster.postgres.internal.replication;

import io.ec2cluster.config.DataSize;
import io.ec2cluster.internal.os.text.RefusedLogin;
import io.ec2cluster.postgres.internal.format.PostmasterPidFile;
import io.ec2cluster.postgres.internal.server.DataDirectory;
import io.ec2cluster.postgres.internal.server.LocalSql;
import io.ec2cluster.postgres.internal.server.Server;
import io.ec2cluster.postgres.internal.server.ServerState;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.Reply;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Probes the server without changing anything. */
public final class ServerProbe {
  /** For the primary's position. A dead machine is silent, and a probe can do without the lag. */
  static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

  /** Documentation, "Wait Events of Type IO". Version 17 spells WALWrite as WalWrite. */
  private static final String WRITING_LOG =
      """
      SELECT pid FROM pg_stat_activity
      WHERE wait_event_type = 'IO' AND wait_event ~* '^wal(init)?(write|sync)$';
      """;

  private final Server server;
  private final ReplicaPoolLagCheck lagCheck;

  public ServerProbe(Server server) {
    this.server = server;
    this.lagCheck = new ReplicaPoolLagCheck(server);
  }

  public Probe probe() throws InterruptedException {
    if (!server.processes().any()) {
      return Probe.of(Probe.Running.NO, "no server runs in " + server.layout().dataDirectory());
    }
    Reply<ServerState> reply = ServerState.reply(server);
    Optional<PostmasterPidFile> postmaster = server.processes().postmaster();
    OptionalLong pid = postmaster.stream().mapToLong(PostmasterPidFile::pid).findFirst();
    if (new FirstStart(server).isPending()) {
      return new Probe(
          Probe.Running.UNKNOWN,
          Optional.empty(),
          Optional.empty(),
          pid,
          OptionalLong.empty(),
          "the server starts after a major upgrade, and waits for its replicas. If no command runs here any more, run 'ec2cluster postgres upgrade-major' again");
    }
    if (reply instanceof Reply.Refusal<ServerState> refusal) {
      Optional<Role> serves = server.data().roleWhileUp(postmaster);
      return new Probe(
          serves.isPresent() ? Probe.Running.YES : Probe.Running.UNKNOWN,
          serves,
          Optional.empty(),
          pid,
          OptionalLong.empty(),
          serves.map(role -> "runs as " + role.label()).orElse("starts or stops")
              + ", and "
              + RefusedLogin.describe(refusal.why()));
    }
    return reply
        .answer()
        .map(state -> ofReply(state, pid))
        .orElseGet(() ->
            new Probe(
                Probe.Running.UNKNOWN,
                Optional.empty(),
                Optional.empty(),
                pid,
                OptionalLong.empty(),
                silence()));
  }

  private String silence() {
    var left = server.processes().all();
    return left.isEmpty()
        ? "the server has ended while it was being asked"
        : "the server is starting, stopping or frozen; its processes are " + left;
  }

  private Probe ofReply(ServerState state, OptionalLong pid) {
    OptionalLong lag = lagCheck.lag(state, PROBE_TIMEOUT);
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
            + (lag.isPresent() ? ", " + new DataSize(lag.getAsLong()).rounded() + " behind" : "")
            + keptFilesNotice("WAL from before a failover", DataDirectory.LOST)
            + keptFilesNotice("its old data", DataDirectory.OLD));
  }

  /** Whether one of the server's processes is writing or syncing its log at this moment. */
  public boolean awaitsDisk() throws InterruptedException {
    return !server.sql().probeOrFail(LocalSql.prepared("writing_log", WRITING_LOG)).isEmpty();
  }

  /** What a person may still want to inspect, and has to delete. */
  private String keptFilesNotice(String what, String mark) {
    List<Path> places = server.data().leftovers(mark);
    return places.isEmpty() ? "" : ", keeps " + what + " in " + places.get(0);
  }

  public Optional<String> whyNotReadable() throws InterruptedException {
    return lagCheck.whyNotReadable();
  }
}
