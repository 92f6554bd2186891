package io.ec2cluster.internal.agent.failover;

import com.google.common.collect.Sets;
import com.google.common.util.concurrent.Uninterruptibles;
import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.Time;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.agent.monitor.MemberSampler;
import io.ec2cluster.internal.agent.monitor.PrimaryTerm;
import io.ec2cluster.internal.agent.monitor.ReplicaSample;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.commands.role.RoleOperations;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.internal.primary.failover.Deadline;
import io.ec2cluster.internal.primary.failover.SynchronousCommits;
import io.ec2cluster.internal.primary.steps.MemberProbe;
import io.ec2cluster.internal.primary.steps.SynchronousCommitPolicy;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.Position;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * The replicas that this primary's commits wait for. {@link FailoverLoop} asks for a change, and a
 * thread of its own makes it. That thread waits neither for the agent's actions nor for the node's
 * lock, because commits may be waiting for a replica that is dead.
 */
final class SynchronousReplicas implements SynchronousCommits {
  private static final String TOPIC = "synchronous replicas";

  /** How long new synchronous replicas may take to catch up. Candidates are not far behind. */
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(10);

  /** How long strict commits of a new primary keep waiting for the other candidates. */
  private static final Duration STRICT_FOLLOW_TIMEOUT = Duration.ofSeconds(10);

  /** How long other commits wait for replicas to connect, before they go on alone. */
  static final Duration FOLLOW_TIMEOUT = Duration.ofSeconds(3);

  private static final Duration END_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration PAUSE = Duration.ofMillis(50);

  private final ManagedEngine engine;
  private final Samples samples;
  private final MemberSampler members;
  private final TakeoverPromotion promotion;
  private final Time time;
  private final AgentLog log;
  private final int replicas;
  private final boolean fallsBack;
  private volatile Optional<PendingChange> pending = Optional.empty();

  /** Until when the replicas may take to follow this node after its last promotion. */
  private volatile Deadline followTimeout = Deadline.NONE;

  /** Whether the only replica is the old primary of a handover, which has yet to start. */
  private volatile boolean replicaIsStopped;

  /** The last term in which commits were set to wait only for replicas that are there. */
  private volatile Optional<PrimaryTerm> changedIn = Optional.empty();

  /** The thread that makes a change now. */
  private Optional<Thread> changing = Optional.empty();

  /** The term in which commits wait for nobody now. */
  private Optional<PrimaryTerm> aloneIn = Optional.empty();

  /**
   * A change that was asked for.
   *
   * @param term the term in which the change was asked for; a later term drops the change
   */
  private record PendingChange(
      Set<String> instanceIds, Optional<PrimaryTerm> term, CompletableFuture<Boolean> done) {}

  SynchronousReplicas(
      ManagedEngine engine,
      Samples samples,
      MemberSampler members,
      TakeoverPromotion promotion,
      AgentLog log) {
    this.engine = engine;
    this.samples = samples;
    this.members = members;
    this.promotion = promotion;
    this.time = engine.context().time();
    this.log = log;
    SynchronousCommitPolicy policy = new SynchronousCommitPolicy(engine.context(), engine.node());
    this.replicas = policy.replicas();
    this.fallsBack = policy.fallsBack();
  }

  /** Called when this node has taken the role. */
  void onTakeover(boolean onlyReplicaIsStopped) {
    replicaIsStopped = onlyReplicaIsStopped;
  }

  /** Called before a promotion, whose commits are to wait for these replicas. */
  void onPromotion(Set<String> followers) {
    changedIn = fallsBack && followers.isEmpty() ? samples.term() : Optional.empty();
  }

  /** Called when this node's server has become the primary. */
  void markPromoted() {
    followTimeout = Deadline.at(time.nanos()).plus(followTime());
  }

  /** Clients would wait for a stopped replica much longer than for the handover itself. */
  private Duration followTime() {
    if (!fallsBack) {
      return STRICT_FOLLOW_TIMEOUT;
    }
    return replicaIsStopped ? Duration.ZERO : FOLLOW_TIMEOUT;
  }

  /** Whether commits go on without replicas while there is none. */
  boolean fallsBack() {
    return fallsBack;
  }

  /** Whether the replicas still have time to turn to this new primary. */
  boolean expectsFollowers() {
    return promotion.isPending() || followTimeout.isAhead(time.nanos());
  }

  /**
   * Lets a promotion go on without synchronous replicas if none follows in time, unless {@code
   * strict} is set. A hook that writes would otherwise wait for ever.
   */
  void checkPromotion() {
    if (fallsBack
        && promotion.isPending()
        && samples.term().flatMap(PrimaryTerm::caughtUp).equals(Optional.of(Set.of()))) {
      promotion.goAloneAfter(FOLLOW_TIMEOUT);
    }
  }

  /** Empty while the members turn to a new primary. */
  @Override
  public Optional<Set<String>> connected() {
    if (promotion.isAlone()) {
      return Optional.of(Set.of());
    }
    if (expectsFollowers()) {
      return Optional.empty();
    }
    Optional<Set<String>> alive = members.alive().map(Map::keySet);
    return samples
        .term()
        .flatMap(term -> term.caughtUp().isEmpty() ? alive : connected(term, alive));
  }

  private Optional<Set<String>> connected(PrimaryTerm term, Optional<Set<String>> alive) {
    return term.replicas()
        .map(ReplicaSample::caughtUp)
        .or(() -> fallsBack && replicaIsStopped ? Optional.of(Set.of()) : Optional.empty())
        .flatMap(caughtUp ->
            caughtUp.isEmpty()
                ? Optional.of(caughtUp)
                : alive.map(ids -> Sets.intersection(caughtUp, ids).immutableCopy()));
  }

  @Override
  public int replicas() {
    return replicas;
  }

  @Override
  public CompletableFuture<Boolean> await(Set<String> instanceIds) {
    PendingChange next = new PendingChange(instanceIds, samples.term(), new CompletableFuture<>());
    pending = Optional.of(next);
    startChange();
    return next.done();
  }

  @Override
  public boolean isStopped() {
    return samples.term().filter(PrimaryTerm::isStopped).isPresent();
  }

  /**
   * Begins the change that was asked for last, unless it has to wait. A promotion sets the replicas
   * itself, until it goes on alone.
   */
  synchronized void startChange() {
    if (changing.isPresent()
        || samples.lastState().isDown()
        || (promotion.isPending() && !promotion.isAlone())) {
      return;
    }
    changing =
        pending
            .filter(last -> !last.done().isDone())
            .map(last -> DaemonThreads.create("commits", () -> change(last)));
    changing.ifPresent(thread -> {
      thread.setUncaughtExceptionHandler((any, failure) -> warn(failure.toString()));
      thread.start();
    });
  }

  /** Called when the agent exits. Ends the change that is under way. */
  void end() {
    Optional<Thread> thread;
    synchronized (this) {
      thread = changing;
    }
    thread.ifPresent(Thread::interrupt);
    thread.ifPresent(ending -> Uninterruptibles.joinUninterruptibly(ending, END_TIMEOUT));
  }

  /** Whether the commits of this new primary are known to need no replica that is missing. */
  boolean doCommitsPass() {
    Optional<PrimaryTerm> term = samples.term();
    return (term.isPresent() && term.equals(changedIn))
        || term.flatMap(PrimaryTerm::caughtUp).orElse(Set.of()).size() >= replicas;
  }

  private void change(PendingChange next) {
    boolean done = false;
    try {
      done =
          next.term().equals(samples.term())
              && isInForce(
                  next.instanceIds(),
                  engine.run(RoleOperations.synchronise(engine.engine(), next.instanceIds())))
              && Interruptible.ask(() -> haveAll(next.instanceIds()));
      changedIn =
          done && (fallsBack || next.instanceIds().size() >= replicas) ? next.term() : changedIn;
    } finally {
      synchronized (this) {
        changing = Optional.empty();
        var _ = next.done().complete(done);
      }
    }
  }

  private boolean isInForce(Set<String> instanceIds, Report report) {
    if (report.outcome() == Outcome.DONE) {
      log.clearWarning(TOPIC);
      report.notes().forEach(note -> log.warn(TOPIC + ": " + note));
      count(instanceIds.isEmpty() && fallsBack);
      return true;
    }
    warn(report.message());
    return false;
  }

  private void warn(String failure) {
    log.warn(TOPIC, "not changed, will be retried: " + failure);
  }

  private synchronized void count(boolean asynchronous) {
    Optional<PrimaryTerm> now = asynchronous ? samples.term() : Optional.empty();
    if (now.isPresent() && !now.equals(aloneIn)) {
      samples.counters().asynchronousFallbacks.incrementAndGet();
      log.warn("no replica is connected: commits are confirmed without one until one is back");
    }
    aloneIn = now;
  }

  /** Whether enough of these replicas soon have everything that this primary has now. */
  private boolean haveAll(Set<String> instanceIds) throws InterruptedException {
    EngineNode node = engine.node();
    Optional<Position> own = node.standing().position();
    List<Member> asked =
        members.alive().orElse(Map.of()).values().stream()
            .filter(member -> instanceIds.contains(member.instanceId()))
            .toList();
    int enough = Math.min(replicas, instanceIds.size());
    long begun = time.nanos();
    while (own.isPresent() && time.nanos() - begun < CATCH_UP_TIMEOUT.toNanos()) {
      if (enough == 0 || reaching(node, asked, own.get()) >= enough) {
        return true;
      }
      time.sleep(PAUSE);
    }
    warn(
        "no further replica becomes a failover candidate until %d of %s have all earlier commits"
            .formatted(enough, new TreeSet<>(instanceIds)));
    return false;
  }

  private static long reaching(EngineNode node, List<Member> asked, Position all) {
    return asked.isEmpty()
        ? 0
        : new MemberProbe(node, List.of())
            .all(asked).values().stream()
                .filter(standing ->
                    standing.position().isPresent() && standing.position().get().reaches(all))
                .count();
  }
}
