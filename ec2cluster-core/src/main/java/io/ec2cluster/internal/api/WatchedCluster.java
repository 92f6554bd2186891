package io.ec2cluster.internal.api;

import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.Time;
import io.ec2cluster.api.ClusterHealth;
import io.ec2cluster.api.ClusterView;
import io.ec2cluster.api.Primary;
import io.ec2cluster.api.Replica;
import io.ec2cluster.api.Subscription;
import io.ec2cluster.internal.failover.AgentClient;
import io.ec2cluster.internal.failover.Topology;
import io.ec2cluster.internal.role.status.RemoteStatusQueries;
import io.ec2cluster.internal.role.status.StatusQuery;
import io.ec2cluster.internal.role.steps.Membership;
import io.ec2cluster.internal.role.steps.PoolMembers;
import io.ec2cluster.internal.role.steps.RoleSteps;
import io.ec2cluster.role.RoleNames;
import io.ec2cluster.role.RoleRecord;
import io.ec2cluster.role.StatusReport;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Query;
import io.ec2cluster.spi.RoleEngine;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The view of a cluster. All its listeners share one {@link PrimaryTracker}. Thread-safe. */
public final class WatchedCluster implements ClusterView {
  private static final Logger LOG = LoggerFactory.getLogger(WatchedCluster.class);
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

  private final Supplier<OperationContext> contexts;
  private final Optional<String> engine;
  private final Optional<RoleEngine> installed;
  private final boolean inAgent;
  private final Set<Listener> listeners = new HashSet<>();
  private volatile Optional<PrimaryTracker> watch = Optional.empty();

  /**
   * Creates it without asking anything.
   *
   * @param engine empty if the nodes run only one
   * @param installed the engine, if this machine may be a member
   * @param inAgent whether the view is that of this node's agent
   */
  public WatchedCluster(
      Supplier<OperationContext> contexts,
      Optional<String> engine,
      Optional<RoleEngine> installed,
      boolean inAgent) {
    this.contexts = contexts;
    this.engine = engine;
    this.installed = installed;
    this.inAgent = inAgent;
  }

  @Override
  public Optional<Primary> primary() {
    return informed()
        .map(PrimaryTracker::primary)
        .orElseGet(() -> Topology.published(RoleSteps.lease(contexts.get()).view().record()));
  }

  @Override
  public List<Replica> replicas() {
    return informed()
        .map(PrimaryTracker::replicas)
        .orElseGet(() -> replicas(contexts.get(), RoleSteps.lease(contexts.get()).view().record()));
  }

  /** The pool as the zone lists it. All engines of a cluster use the primary's port. */
  static List<Replica> replicas(OperationContext context, Optional<RoleRecord> record) {
    return record.stream()
        .flatMap(
            found ->
                Membership.pool(context).stream()
                    .flatMap(set -> PoolMembers.member(set, found.owner().port()).stream())
                    .filter(member -> !found.isOwnedBy(member.instanceId())))
        .map(member -> new Replica(member.instanceId(), member.host(), member.port()))
        .toList();
  }

  /**
   * An agent's clients must not wait for the zone; an application is not told "none" for lack of
   * it.
   */
  private Optional<PrimaryTracker> informed() {
    return watch.filter(running -> inAgent || running.knows());
  }

  @Override
  public ClusterHealth health() {
    OperationContext context = contexts.get();
    try {
      Query.Answer answer =
          installed.isPresent()
              ? RemoteStatusQueries.status(context, installed.get(), Optional.empty())
              : new RemoteStatusQueries(context, engine, RoleSteps.lease(context).view()).status();
      StatusReport report = (StatusReport) answer.value();
      return new ClusterHealth(
          switch (answer.exitCode()) {
            case StatusQuery.HEALTHY -> ClusterHealth.State.HEALTHY;
            case StatusQuery.DEGRADED -> ClusterHealth.State.DEGRADED;
            case StatusQuery.NO_PRIMARY -> ClusterHealth.State.NO_PRIMARY;
            case StatusQuery.CONTRADICTION -> ClusterHealth.State.CONTRADICTION;
            default -> ClusterHealth.State.UNKNOWN;
          },
          report.members(),
          Stream.concat(report.contradictions().stream(), report.problems().stream()).toList());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedOperationException("'status' was interrupted", interrupted);
    }
  }

  @Override
  public synchronized Subscription onPrimaryChange(Consumer<Primary> callback) {
    OperationContext context = contexts.get();
    if (watch.isEmpty()) {
      // Wrong settings are refused here, not logged for ever.
      RoleNames unused = context.names();
      PrimaryTracker started =
          new PrimaryTracker(context, member -> agent(context, member).topology());
      started.start();
      watch = Optional.of(started);
    }
    Listener listener = new Listener(watch.get(), callback, context.time());
    listeners.add(listener);
    return listener;
  }

  /** The own agent may listen on loopback only. */
  private AgentClient agent(OperationContext context, Member member) {
    return inAgent && member.instanceId().equals(context.cloud().metadata().instanceId())
        ? AgentClient.own(context, engine.orElseThrow())
        : AgentClient.of(context, engine, member);
  }

  /** Ends all subscriptions. */
  public void close() {
    List<Listener> all;
    synchronized (this) {
      all = List.copyOf(listeners);
    }
    all.forEach(Listener::close);
  }

  private synchronized void remove(Listener listener) {
    if (listeners.remove(listener) && listeners.isEmpty()) {
      watch.ifPresent(PrimaryTracker::stop);
      watch = Optional.empty();
    }
  }

  private final class Listener implements Subscription {
    private final Thread thread;
    private volatile boolean closed;

    Listener(PrimaryTracker source, Consumer<Primary> callback, Time time) {
      thread =
          DaemonThreads.start(
              "listener",
              () -> {
                Optional<Primary> last = Optional.empty();
                while (!closed) {
                  Primary next = source.awaitOther(last);
                  boolean heard = call(callback, next);
                  last = heard ? Optional.of(next) : Optional.empty();
                  if (!heard) {
                    time.sleep(RETRY_PAUSE);
                  }
                }
              });
    }

    private boolean call(Consumer<Primary> callback, Primary primary) {
      try {
        if (!closed) {
          callback.accept(primary);
        }
        return true;
      } catch (RuntimeException | Error failed) {
        LOG.warn("a listener failed for {}, and is called again", primary, failed);
        return false;
      }
    }

    @Override
    public void close() {
      closed = true;
      if (thread != Thread.currentThread()) {
        thread.interrupt();
      }
      DaemonThreads.join(thread);
      remove(this);
    }
  }
}
