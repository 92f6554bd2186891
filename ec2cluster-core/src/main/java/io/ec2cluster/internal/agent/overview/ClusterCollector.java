package io.ec2cluster.internal.agent.overview;

import com.google.common.base.Suppliers;
import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.Time;
import io.ec2cluster.internal.health.status.FailoverQuery;
import io.ec2cluster.internal.health.status.FailoverReport;
import io.ec2cluster.internal.health.status.StatusQuery;
import io.ec2cluster.internal.health.status.StatusSnapshot;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import io.ec2cluster.internal.primary.failover.Deadline;
import io.ec2cluster.internal.primary.failover.TakeoverHistory.Entry;
import io.ec2cluster.internal.primary.steps.ServerStatus;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Follower;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.RoleEngine;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Collects what the page shows about the cluster of one engine. Its history comes from what the
 * agent finds out anyway and, on the primary, from the lag of the replicas. The other members are
 * asked only while the page is open.
 */
public final class ClusterCollector {
  private static final Duration FOLLOWERS_EVERY = Duration.ofSeconds(30);

  /** Somebody who looks at the page does not want to wait as long as the agent itself does. */
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(10);

  private static final ThreadFactory THREADS = DaemonThreads.factory("agent-status");

  private final Node node;
  private final RoleEngine engine;
  private final Supplier<OperationContext> contexts;

  /**
   * The engine that is asked for its followers. It is reused, because finding the server costs more
   * than asking it.
   */
  private final Supplier<EngineNode> remembered;

  private final Time time;
  private final Instant since;
  private final Duration pause;
  private final RoleHistory roles = new RoleHistory();
  private final LagHistory lags;
  private final StatusPoller<StatusSnapshot> status;
  private final StatusPoller<FailoverReport> failover;
  private volatile Optional<ConnectionModel> connection = Optional.empty();
  private volatile boolean backedUp;
  private Deadline nextQuestion = Deadline.NONE;
  private volatile List<Entry> takeovers = List.of();

  /**
   * This node, as the agent sees it.
   *
   * @param cluster the cluster's name
   * @param instance the instance id
   * @param serverStatus the last probe of the engine, while it counts
   * @param record the role record as last read, while that counts
   * @param activity why the agent does what it does, or nothing
   */
  public record Node(
      String cluster,
      String instance,
      Supplier<Optional<ServerStatus>> serverStatus,
      Supplier<Optional<RoleRecord>> record,
      Supplier<String> activity) {}

  /**
   * Creates a collector without asking anything.
   *
   * @param contexts makes a context for each question
   * @param pace how often the agent reads the role record
   */
  public ClusterCollector(
      Node node, RoleEngine engine, Supplier<OperationContext> contexts, Duration pace, Time time) {
    this.node = node;
    this.engine = engine;
    this.contexts = contexts;
    this.remembered =
        Suppliers.memoizeWithExpiration(() -> engine.node(contexts.get()), 5, TimeUnit.MINUTES);
    this.time = time;
    this.since = time.now();
    this.pause = pace.compareTo(LONGEST_PAUSE) < 0 ? pace : LONGEST_PAUSE;
    this.lags = new LagHistory(time);
    this.status = new StatusPoller<>(this::status, pause, time, THREADS);
    this.failover = new StatusPoller<>(this::failover, pause, time, THREADS);
  }

  /**
   * What is known at a moment, in the form in which it was found out.
   *
   * @param backedUp whether backups are configured
   * @param pause how often there may be something new
   */
  record Snapshot(
      String engine,
      String cluster,
      String instance,
      Optional<ServerStatus> node,
      Optional<RoleRecord> record,
      StatusPoller.Latest<StatusSnapshot> status,
      StatusPoller.Latest<FailoverReport> failover,
      Optional<ConnectionModel> connection,
      boolean backedUp,
      String activity,
      List<RoleHistory.Change> changes,
      List<Entry> takeovers,
      Map<String, List<LagHistory.Lag>> lags,
      Instant since,
      Duration pause) {}

  /** Somebody looks at the page. Any thread may say so. */
  void markWatched() {
    status.markWatched();
    failover.markWatched();
  }

  /** What is known now. Any thread may ask, and none waits. */
  Snapshot known() {
    return new Snapshot(
        engine.id(),
        node.cluster(),
        node.instance(),
        node.serverStatus().get(),
        node.record().get(),
        status.known(),
        failover.known(),
        connection,
        backedUp,
        node.activity().get(),
        roles.changes(),
        takeovers,
        lags.lastHour(),
        since,
        pause);
  }

  /** Records what is new. For use by one thread. */
  void round() {
    status.round();
    failover.round();
    node.record().get().ifPresent(roles::read);
    Optional<ServerStatus> serverStatus = node.serverStatus().get();
    serverStatus.ifPresent(seen -> add(node.instance(), seen.probe().lagBytes()));
    long now = time.nanos();
    boolean due = !nextQuestion.isAhead(now);
    if (due && serverStatus.isPresent() && serverStatus.get().runsAs(Role.PRIMARY)) {
      nextQuestion = Deadline.at(now).plus(FOLLOWERS_EVERY);
      followers().forEach(replica -> add(replica.instanceId(), replica.lagBytes()));
    }
  }

  private List<Follower> followers() {
    try {
      return remembered.get().followers();
    } catch (InterruptedOperationException end) {
      throw end;
    } catch (Ec2ClusterException notReported) {
      // A gap in the history says enough.
      return List.of();
    }
  }

  private void add(String replica, OptionalLong bytes) {
    if (bytes.isPresent()) {
      lags.add(replica, bytes.getAsLong());
    }
  }

  /** Ends what is under way. */
  void end() {
    status.end();
    failover.end();
  }

  private StatusSnapshot status() {
    OperationContext context = contexts.get();
    StatusSnapshot status =
        new StatusQuery(context, engine.id(), engine.node(context)).snapshot(unimportant -> {});
    status.record().ifPresent(roles::read);
    connection = ConnectionModel.of(context, engine, status);
    backedUp = context.settings().backup().to().isPresent();
    status.report().members().stream()
        .filter(member -> status.followers().contains(member.instance()))
        .forEach(
            member -> member.lagBytes().ifPresent(bytes -> lags.add(member.instance(), bytes)));
    return status;
  }

  private FailoverReport failover() {
    OperationContext context = contexts.get();
    FailoverReport report = new FailoverQuery(context, engine.id(), engine.node(context)).report();
    // If they could not be read, the page shows those that were read before.
    if (!report.takeovers().isEmpty()) {
      takeovers = report.takeovers();
    }
    return report;
  }
}
