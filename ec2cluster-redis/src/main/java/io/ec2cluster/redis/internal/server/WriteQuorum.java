package io.ec2cluster.redis.internal.server;

import com.google.common.base.Splitter;
import com.google.common.collect.Comparators;
import com.google.common.primitives.Longs;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.redis.internal.connection.ServerConnection;
import io.ec2cluster.redis.internal.connection.ServerException;
import io.ec2cluster.redis.internal.format.ServerInfo;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Suspends {@code min-replicas-to-write} on a new primary until its replicas follow. They do so
 * only once it is announced, and its first clients would get NOREPLICAS. The primary is given as
 * long as one that has just lost its replicas. Only the running server is changed, and a note says
 * what it has to get back.
 */
public final class WriteQuorum {
  /** The node's lock is held meanwhile. */
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(10);

  /** After this time a note is one that a killed promotion has left. */
  private static final Duration ABANDONED = Duration.ofSeconds(30);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final Server server;
  private final Path note;

  private record Suspension(long replicas, long sinceSecond) {}

  public WriteQuorum(Server server) {
    this.server = server;
    this.note = server.stateFile("quorum");
  }

  /** Whether this is the setting, by either of its names. */
  public static boolean isSetting(String name) {
    return ServerSettings.currentName(name).equals(ServerInfo.WRITE_QUORUM);
  }

  /** Call this before the server becomes a primary. Without a note, the setting stays in force. */
  public void suspend(ServerConnection connection, StepContext step) throws ServerException {
    Long replicas = Longs.tryParse(wanted(connection).strip());
    if (replicas == null || replicas == 0) {
      return;
    }
    try {
      server.writeState(note, replicas + " " + now());
    } catch (EnvironmentException unwritable) {
      step.notDone("writes are refused until a replica follows: " + unwritable.getMessage());
      return;
    }
    connection.ask("CONFIG", "SET", ServerInfo.WRITE_QUORUM, "0");
  }

  private String wanted(ServerConnection connection) throws ServerException {
    Optional<String> known =
        server.serverSettings().common().entrySet().stream()
            .filter(setting -> isSetting(setting.getKey()))
            .map(Map.Entry::getValue)
            .findFirst()
            .or(() -> find().map(earlier -> String.valueOf(earlier.replicas())));
    return known.isPresent() ? known.get() : connection.setting(ServerInfo.WRITE_QUORUM).orElse("");
  }

  public boolean isSuspended() {
    return find().isPresent();
  }

  /** The last step of a promotion. */
  public Step restoring() {
    return restoration()
        .neededIf(this::isSuspended)
        .action(step ->
            restoreWithin(
                Comparators.min(server.settings().minReplicasMaxLag(), LONGEST_WAIT), step));
  }

  /** The step that finishes what a killed promotion has left. It does not wait. */
  public Step catchingUp() {
    return restoration()
        .neededIf(() ->
            find().filter(old -> now() - old.sinceSecond() > ABANDONED.toSeconds()).isPresent())
        .action(step -> restoreWithin(Duration.ZERO, step));
  }

  private static Step.Builder restoration() {
    return Step.named("demand replicas for writes")
        .description("Put min-replicas-to-write back in force, once the replicas follow");
  }

  /** Puts the setting back as soon as enough replicas follow, and after the timeout anyway. */
  void restoreWithin(Duration timeout, StepContext step) throws InterruptedException {
    Optional<Suspension> suspension = find();
    if (suspension.isEmpty()) {
      return;
    }
    long replicas = suspension.get().replicas();
    TimeLimit limit = TimeLimit.of(step.time(), timeout, "");
    boolean lacking;
    try {
      for (lacking = lacks(replicas); lacking && !limit.isOver(); lacking = lacks(replicas)) {
        step.time().sleep(POLL_INTERVAL);
      }
    } finally {
      server.use(
          connection -> connection.ask("CONFIG", "SET", ServerInfo.WRITE_QUORUM, "" + replicas));
      server.deleteState(note);
    }
    if (lacking) {
      step.skipped(
          "this primary takes writes as soon as a replica is connected (min-replicas-to-write, because of redis.replicas-expected)");
    }
  }

  /** A server that starts takes the setting from its files. */
  void forget() {
    if (isSuspended()) {
      server.deleteState(note);
    }
  }

  private boolean lacks(long replicas) {
    return server.query(ServerConnection::info).replicas().stream()
            .filter(ServerInfo.Replica::isOnline)
            .count()
        < replicas;
  }

  private Optional<Suspension> find() {
    List<Long> fields =
        Splitter.on(' ')
            .splitToStream(OwnedFiles.read(note))
            .flatMap(text -> Optional.ofNullable(Longs.tryParse(text)).stream())
            .toList();
    return fields.size() == 2
        ? Optional.of(new Suspension(fields.get(0), fields.get(1)))
        : Optional.empty();
  }

  private long now() {
    return server.context().time().now().getEpochSecond();
  }
}
