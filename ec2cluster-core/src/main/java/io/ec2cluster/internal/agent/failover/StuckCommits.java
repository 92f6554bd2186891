package io.ec2cluster.internal.agent.failover;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.Time;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import io.ec2cluster.spi.ClientSessions;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Follower;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Disconnects the clients whose commits wait on a primary that reaches neither a replica nor the
 * table. Such a primary is about to be replaced, and a client that cancelled its wait would be told
 * of success for a commit that the successor lacks. Thread-safe.
 */
final class StuckCommits {
  private static final String SUBJECT = "waiting commits";

  /** With one {@link #PAUSE} and the questions, clients are disconnected within 3 s. */
  private static final Duration SILENCE = Duration.ofMillis(1500);

  private static final Duration PAUSE = Duration.ofMillis(500);

  private final ManagedEngine engine;
  private final BooleanSupplier lacksTable;
  private final Time time;
  private final AgentLog log;
  private Optional<Thread> watching = Optional.empty();

  /**
   * Creates an idle watch.
   *
   * @param lacksTable whether this node is a primary with synchronous commits, and its last
   *     heartbeat has failed
   */
  StuckCommits(ManagedEngine engine, BooleanSupplier lacksTable, AgentLog log) {
    this.engine = engine;
    this.lacksTable = lacksTable;
    this.time = engine.context().time();
    this.log = log;
  }

  /** While heartbeats fail, a thread of its own watches the replicas. */
  synchronized void onFailedHeartbeat() {
    if (watching.isEmpty() && lacksTable.getAsBoolean()) {
      watching = Optional.of(DaemonThreads.start("stuck-commits", this::run));
    }
  }

  /** Called when the agent exits. */
  synchronized void end() {
    watching.ifPresent(Thread::interrupt);
  }

  private void run() throws InterruptedException {
    try {
      watch();
      log.clearWarning(SUBJECT);
    } catch (EnvironmentException | RefusedException notAsked) {
      log.warn(SUBJECT, "the server could not be asked for them: " + notAsked.getMessage());
    } finally {
      synchronized (this) {
        watching = Optional.empty();
      }
    }
  }

  /** Returns when heartbeats work again. */
  void watch() throws InterruptedException {
    EngineNode node = engine.node();
    long heard = time.nanos();
    Optional<Map<String, Long>> before = Optional.empty();
    while (lacksTable.getAsBoolean()) {
      Map<String, Long> unconfirmed = node.unconfirmedFollowers();
      if (before.isPresent() && anyConfirms(node, before.get(), unconfirmed)) {
        heard = time.nanos();
      } else if (time.nanos() - heard >= SILENCE.toNanos()) {
        disconnect(node);
      }
      before = Optional.of(unconfirmed);
      time.sleep(PAUSE);
    }
  }

  /** Whether a connected replica has everything, or has confirmed more since the last question. */
  private static boolean anyConfirms(
      EngineNode node, Map<String, Long> before, Map<String, Long> now) {
    return node.followers().stream()
        .filter(Follower::connected)
        .map(Follower::instanceId)
        .anyMatch(id -> !now.containsKey(id) || !now.get(id).equals(before.get(id)));
  }

  private void disconnect(EngineNode node) throws InterruptedException {
    Optional<ClientSessions> sessions = node.clientSessions();
    if (sessions.isPresent() && sessions.get().disconnectWaitingCommits() > 0) {
      log.warn(
          SUBJECT,
          "this primary reaches neither a replica nor the coordination table, so it disconnects the clients whose commits wait");
    }
  }
}
