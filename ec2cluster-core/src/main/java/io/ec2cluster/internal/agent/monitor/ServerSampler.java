package io.ec2cluster.internal.agent.monitor;

import com.google.common.base.Suppliers;
import com.google.common.collect.Comparators;
import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.Time;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.agent.rules.NodeSnapshot;
import io.ec2cluster.internal.agent.rules.ServerState;
import io.ec2cluster.internal.primary.failover.BootClock;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.primary.failover.WriteLeaseFile;
import io.ec2cluster.internal.primary.steps.LastReplicas;
import io.ec2cluster.internal.primary.steps.ServerStatus;
import io.ec2cluster.internal.primary.steps.StopNote;
import io.ec2cluster.internal.primary.steps.StoredRoleState;
import io.ec2cluster.internal.primary.steps.SynchronousCommitPolicy;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Follower;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.Standing;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Probes this node's server. During a {@link PrimaryTerm} it asks each second how far the server
 * is, and who follows; while nothing is written and commits wait for no replica, once for each
 * heartbeat. One thread calls {@link #round}; any thread may call {@link #sample}.
 */
public final class ServerSampler {
  private static final Duration IN_TERM = Duration.ofSeconds(1);

  /**
   * How long the engine may keep what it has read elsewhere during a term, such as who the members
   * are: Route 53 limits the rate of requests.
   */
  private static final Duration REMEMBERED = Duration.ofSeconds(30);

  private static final String REPLICAS = "replicas";
  private static final String OUTSIDERS = "nodes outside the replica pool";
  private static final String NOTES = "state directory";

  private final ManagedEngine engine;
  private final Samples samples;
  private final Time time;
  private final AgentLog log;
  private final ClusterSettings settings;
  private final Supplier<EngineNode> remembered;
  private volatile long lastBegun;
  private boolean wanted;

  /** Whether the last round has found the primary and its replicas where they were before. */
  private boolean quiet;

  /** Whether the server has run since it was last found stopped, or without data. */
  private volatile boolean seenRunning;

  public ServerSampler(ManagedEngine engine, Samples samples, Time time, AgentLog log) {
    this.engine = engine;
    this.samples = samples;
    this.time = time;
    this.log = log;
    this.settings = engine.context().settings();
    this.remembered =
        Suppliers.memoizeWithExpiration(engine::node, REMEMBERED.toNanos(), TimeUnit.NANOSECONDS);
    this.lastBegun = time.nanos();
  }

  /** When the last round began. */
  public long lastBegun() {
    return lastBegun;
  }

  /** Waits until the next round is due or wanted. */
  public void awaitNextRound() throws InterruptedException {
    Duration every = settings.agent().every();
    wanted =
        samples
            .probeWanted()
            .await(samples.term().map(term -> Comparators.min(pauseIn(term), every)).orElse(every));
  }

  private Duration pauseIn(PrimaryTerm term) {
    Duration usual =
        quiet ? Comparators.max(IN_TERM, Heartbeat.interval(settings.failoverAfter())) : IN_TERM;
    return Comparators.min(usual, term.silent().untilNext(time.nanos()).orElse(usual));
  }

  /** Takes one sample. */
  public void round() {
    lastBegun = time.nanos();
    samples.term().ifPresentOrElse(this::sampleInTerm, this::sample);
  }

  /** Probes the server, and does nothing else. */
  public void sample() {
    long begun = time.nanos();
    try {
      EngineNode node = engine.node();
      ServerStatus status = ServerStatus.at(engine.context(), node);
      keep(node, status, state(node, status), begun);
    } catch (InterruptedOperationException end) {
      throw end;
    } catch (Ec2ClusterException failed) {
      keepFailure(failed, ServerState.UNKNOWN, begun);
    }
  }

  private void sampleInTerm(PrimaryTerm term) {
    long begun = time.nanos();
    EngineNode node = remembered.get();
    term.markAsked(begun);
    Optional<Standing> steady = steady(node, begun);
    quiet = false;
    if (steady.isPresent()) {
      term.markAnswered();
      askReplicas(node, term, steady.get());
    } else {
      probe(node, term, begun);
    }
  }

  /** The primary's position, which costs less than a probe; empty if a full probe is needed. */
  private Optional<Standing> steady(EngineNode node, long now) {
    if (wanted
        || samples.lastState() != ServerState.PRIMARY
        || samples.statusWithin(settings.agent().every().minus(IN_TERM), now).isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(node.standing())
          .filter(own -> own.isPrimary() && own.position().isPresent());
    } catch (EnvironmentException | RefusedException forTheProbe) {
      return Optional.empty();
    }
  }

  private void probe(EngineNode node, PrimaryTerm term, long begun) {
    ServerState state = ServerState.UNKNOWN;
    try {
      state = probeInTerm(node, term, begun);
    } catch (InterruptedOperationException end) {
      throw end;
    } catch (Ec2ClusterException failed) {
      // The fault may be the agent's, so the server is asked as other nodes ask it.
      boolean silent =
          failed instanceof EnvironmentException
              && node.standingOf(term.self()).answer() == Standing.Answer.NO;
      state = silent ? ServerState.UNRESPONSIVE : ServerState.UNKNOWN;
      keepFailure(failed, state, begun);
    } finally {
      if (state != ServerState.UNRESPONSIVE) {
        term.markAnswered();
      }
    }
    if (state.isUp() || samples.seen().filter(ServerSampler::runsWithoutRole).isPresent()) {
      askReplicas(node, term, node.standing());
    } else if (state == ServerState.STOPPED
        && !term.isLeaving()
        && !MachineShutdown.isUnderWay(engine.context())) {
      term.markStopped();
    }
  }

  private static boolean runsWithoutRole(Samples.ServerSample seen) {
    return seen.status().probe().running() == Probe.Running.YES && seen.status().role().isEmpty();
  }

  private ServerState probeInTerm(EngineNode node, PrimaryTerm term, long begun) {
    if (samples.lastState() == ServerState.REPLICA
        && node.standing().role().equals(Optional.of(Role.REPLICA))) {
      // The server is still to be promoted. Its probe asks the old primary, and a dead machine is
      // silent.
      term.markAnswered();
      if (samples.statusWithin(settings.agent().every(), begun).isPresent()) {
        return ServerState.UNKNOWN;
      }
    }
    ServerStatus status = ServerStatus.at(engine.context(), node);
    ServerState state = state(node, status);
    // A starting or stopping server refuses the question. A frozen one does not answer.
    if (state == ServerState.STARTING && node.standing().answer() == Standing.Answer.NO) {
      state = ServerState.UNRESPONSIVE;
    }
    term.markWritesLost(state == ServerState.CRASHED && node.savedPosition().isPresent());
    keep(node, status, state, begun);
    return state;
  }

  private void askReplicas(EngineNode node, PrimaryTerm term, Standing own) {
    term.markReported(own);
    if (own.answer() != Standing.Answer.YES) {
      term.updateFollowers(Optional.empty());
      return;
    }
    long most = settings.failoverLag().bytes();
    Set<String> before = term.caughtUp().orElse(Set.of());
    try {
      List<Follower> followers = own.isPrimary() ? node.followers() : List.of();
      boolean synchronous = new SynchronousCommitPolicy(engine.context(), node).replicas() > 0;
      Set<String> silent = synchronous ? silent(node, term, followers) : Set.of();
      List<Follower> heard =
          followers.stream().filter(one -> !silent.contains(one.instanceId())).toList();
      ReplicaSample now =
          own.isPrimary()
              ? term.replicas().orElse(ReplicaSample.NONE).next(own.position(), heard, most)
              : ReplicaSample.NONE;
      quiet =
          !synchronous
              && now.minimumPosition().isPresent()
              && term.replicas().equals(Optional.of(now));
      term.updateReplicas(now, !silent.isEmpty());
      term.updateFollowers(Optional.of(followers));
      Set<String> caughtUp = term.caughtUp().orElse(Set.of());
      if (!caughtUp.equals(before)) {
        samples.memberSampler().raise();
      }
      if (!before.containsAll(caughtUp) || (synchronous && !caughtUp.equals(before))) {
        samples.leaseWanted().raise();
      }
      term.disk().onSample(own.position(), node::awaitsDisk, time.nanos());
      term.disk().markError(own.problem().isPresent() && node.hasDiskError(), time.nanos());
      log.clearWarning(REPLICAS);
      if (own.isPrimary()) {
        noteOutsiders(node, term, followers);
      }
    } catch (EnvironmentException notAsked) {
      term.updateFollowers(Optional.empty());
      term.moveOn(own.position(), most);
      log.warn(
          REPLICAS,
          "the primary could not be asked which replicas are connected, so the last answer stands: "
              + notAsked.getMessage());
    }
  }

  /** The question is spared while no replica lacks anything. */
  private Set<String> silent(EngineNode node, PrimaryTerm term, List<Follower> followers) {
    boolean lagging =
        followers.stream().anyMatch(one -> one.connected() && one.missingBytes().orElse(1) > 0);
    return term.silent().update(lagging ? node.unconfirmedFollowers() : Map.of(), time.nanos());
  }

  /**
   * Notes the connected replicas that are outside the pool. A replica has data before it is in the
   * pool, and the primary may crash at any moment.
   */
  private void noteOutsiders(EngineNode node, PrimaryTerm term, List<Follower> followers) {
    List<String> connected =
        followers.stream().filter(Follower::connected).map(Follower::instanceId).toList();
    if (term.isNoted(connected)) {
      return;
    }
    try {
      LastReplicas last = new LastReplicas(engine.context(), term.self().port());
      List<Member> outsiders = last.outsidersAmong(followers, last.pool());
      if (!outsiders.equals(last.outsiders())) {
        // A server that has just died lists no followers either.
        if (!node.standing().isPrimary()) {
          return;
        }
        last.noteOutsiders(outsiders);
      }
      term.markNoted(connected);
      log.clearWarning(OUTSIDERS);
    } catch (EnvironmentException notNoted) {
      log.warn(OUTSIDERS, String.valueOf(notNoted.getMessage()));
    }
  }

  private static ServerState state(EngineNode node, ServerStatus status) {
    return switch (status.probe().running()) {
      case UNKNOWN -> ServerState.STARTING;
      case NO -> end(node);
      case YES ->
          status
              .role()
              .map(role -> role == Role.PRIMARY ? ServerState.PRIMARY : ServerState.REPLICA)
              .orElse(ServerState.UNKNOWN);
    };
  }

  private static ServerState end(EngineNode node) {
    try {
      return node.hasCrashed() ? ServerState.CRASHED : ServerState.STOPPED;
    } catch (EnvironmentException | RefusedException unreadable) {
      return ServerState.UNREADABLE;
    }
  }

  private void keep(EngineNode node, ServerStatus status, ServerState state, long begun) {
    if (state.isUp()) {
      samples.missingSoftware(
          status
              .unfit()
              .filter(any -> state == ServerState.REPLICA)
              .flatMap(any -> node.maintenance())
              .flatMap(server -> server.missingSoftware(false)));
    }
    Optional<Role> crashedAs = state == ServerState.CRASHED ? madeFor(node) : Optional.empty();
    keep(status, state, crashedAs, begun);
  }

  private static Optional<Role> madeFor(EngineNode node) {
    try {
      return node.standing().role().or(() -> node.data().madeFor());
    } catch (EnvironmentException | RefusedException unreadable) {
      return Optional.empty();
    }
  }

  private void keepFailure(Ec2ClusterException failed, ServerState state, long begun) {
    Probe unknown = Probe.of(Probe.Running.UNKNOWN, String.valueOf(failed.getMessage()));
    keep(
        new ServerStatus(unknown, Optional.empty(), Optional.empty()),
        state,
        Optional.empty(),
        begun);
  }

  private void keep(ServerStatus status, ServerState state, Optional<Role> crashedAs, long begun) {
    boolean fenced =
        state.isDown()
            && settings.failover() == FailoverPolicy.AUTOMATIC
            && WriteLeaseFile.of(engine.context()).hasEnded(new BootClock().nanos());
    NodeSnapshot.Server server =
        new NodeSnapshot.Server(
            state, begun, begun, status.unfit().isPresent(), fenced, crashedAs, notes());
    if (!samples.recordServer(status, server, Duration.ofNanos(time.nanos() - begun))) {
      return;
    }
    report(status, server);
  }

  private void report(ServerStatus status, NodeSnapshot.Server server) {
    ServerState state = server.state();
    boolean fenced = server.fenced();
    String found = status.probe().description();
    if (status.probe().running() == Probe.Running.YES) {
      seenRunning = true;
      log.info(engine.id(), describe(status, server));
    } else if (state == ServerState.CRASHED && !fenced) {
      log.warn(
          engine.id(),
          found
              + (seenRunning
                  ? ": it has crashed"
                  : ": its data shows no clean shutdown, as after a crash or in a fresh copy"));
    } else if (!state.hasFailed() && !fenced && new StopNote(engine.context()).exists()) {
      String why =
          state == ServerState.STOPPED
              ? "it was stopped for a restart or a handover"
              : "a restart or a handover is under way";
      log.info(engine.id(), found + ": " + why);
    } else {
      log.warn(engine.id(), found);
    }
    if (state == ServerState.STOPPED || state == ServerState.UNREADABLE) {
      seenRunning = false;
    }
  }

  private String describe(ServerStatus status, NodeSnapshot.Server server) {
    if (samples.mayBePackageServer(status, server)) {
      return "runs, but is not yet known to belong to the cluster";
    }
    return status
        .role()
        .map(role -> "runs as " + role.label())
        .orElse("runs, and its role is not known");
  }

  private NodeSnapshot.Notes notes() {
    try {
      StoredRoleState memory = new StoredRoleState(engine.context());
      NodeSnapshot.Notes notes =
          new NodeSnapshot.Notes(memory.epoch(), memory.isDemoted(), memory.obstacle().isPresent());
      log.clearWarning(NOTES);
      return notes;
    } catch (EnvironmentException unreadable) {
      log.warn(NOTES, String.valueOf(unreadable.getMessage()));
      return NodeSnapshot.Notes.NONE;
    }
  }
}
