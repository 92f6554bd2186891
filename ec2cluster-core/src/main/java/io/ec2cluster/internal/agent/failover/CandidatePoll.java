package io.ec2cluster.internal.agent.failover;

import com.google.common.collect.Maps;
import com.google.common.net.HostAndPort;
import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.Outcome;
import io.ec2cluster.Report;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.health.members.MemberFacts;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.internal.os.threads.TimeLimiter;
import io.ec2cluster.internal.primary.admission.AdmissionFacts;
import io.ec2cluster.internal.primary.admission.PrimaryAdmission;
import io.ec2cluster.internal.primary.admission.PrimaryAdmission.Cause;
import io.ec2cluster.internal.primary.admission.PrimaryAdmission.Moment;
import io.ec2cluster.internal.primary.admission.TakeoverChecks;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.primary.failover.TakeoverPriority;
import io.ec2cluster.internal.primary.steps.PoolMembers;
import io.ec2cluster.internal.primary.steps.ServerStatus;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Position;
import io.ec2cluster.spi.Standing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Compares this node with the other candidates, and keeps the findings that its promotion needs.
 * One thread compares; any may read.
 */
final class CandidatePoll {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final Duration LAST_CHANGES = Duration.ofSeconds(2);
  private static final Duration PAUSE = Duration.ofMillis(10);
  private static final String STAYS_OUT = "this node cannot take over";

  private final TimeLimiter calls = new TimeLimiter();
  private final ManagedEngine engine;
  private final Samples samples;
  private final String self;
  private final ExecutorService threads;
  private final AgentLog log;

  /** The last question to the old primary under this heartbeat lease. */
  private Optional<Future<Standing>> question = Optional.empty();

  /**
   * The engine for all comparisons under this heartbeat lease: it may remember what has cost a
   * login.
   */
  private Optional<EngineNode> comparing = Optional.empty();

  /**
   * The candidates that lacked the cluster's configuration when this heartbeat lease was first
   * seen.
   */
  private Set<String> outdated = Set.of();

  private volatile Optional<Heartbeat> heartbeat = Optional.empty();
  private volatile Optional<PoolMembers> pool = Optional.empty();
  private volatile Optional<Position> position = Optional.empty();

  CandidatePoll(ManagedEngine engine, Samples samples, ExecutorService threads, AgentLog log) {
    this.engine = engine;
    this.samples = samples;
    this.self = samples.self();
    this.threads = threads;
    this.log = log;
  }

  /**
   * The pool when this node first compared itself under this heartbeat lease; empty if it was not
   * read.
   */
  Optional<PoolMembers> pool() {
    return pool;
  }

  /** How far this node's data went when it last compared itself with the others. */
  Optional<Position> own() {
    return position;
  }

  /**
   * The candidates of the heartbeat lease that this node has last compared itself under, or has
   * taken.
   */
  Set<String> candidates() {
    return heartbeat.map(Heartbeat::candidates).orElse(Set.of());
  }

  /** The minimum position of the heartbeat that names the {@link #candidates}. */
  Optional<Position> minimumPosition() {
    return heartbeat.flatMap(Heartbeat::minimumPosition);
  }

  /** The addresses of the {@link #candidates}, without this node. */
  List<Member> others() {
    return heartbeat.map(last -> othersThan(self, last)).orElse(List.of());
  }

  /** Called when this node has taken the role. */
  void onTaken(Heartbeat grant) {
    heartbeat = Optional.of(grant);
    comparing = Optional.empty();
  }

  /**
   * Whether this node may take a role that is offered to it. With the final position no other can
   * have more.
   *
   * @param members the pool, if it was read while the old primary still served
   */
  boolean mayTakeOffer(RoleRecord offered, Optional<PoolMembers> members) {
    EngineNode node = engine.node();
    Standing own = Interruptible.ask(() -> awaitFinalPosition(node, offered));
    pool = members;
    position = own.position();
    return own.answer() == Standing.Answer.UNTOLD
        ? ServerStatus.runsAsReplica(node)
        : PrimaryAdmission.judge(
                Cause.HANDOVER,
                Moment.BEFORE_CLAIM,
                new AdmissionFacts(self, own)
                    .withMissingSoftware(samples.missingSoftware())
                    .withRecord(offered))
            .isEmpty();
  }

  /** The old primary may still be sending its last changes. */
  private Standing awaitFinalPosition(EngineNode node, RoleRecord offered)
      throws InterruptedException {
    Optional<Position> last = TakeoverPriority.finalPosition(offered);
    TimeLimit limit = TimeLimit.of(engine.context().time(), LAST_CHANGES, "");
    Standing own = node.standing();
    while (last.isPresent() && !TakeoverChecks.hasReceived(own, last.get()) && !limit.isOver()) {
      limit.time().sleep(PAUSE);
      own = node.standing();
    }
    return own;
  }

  /** When this node may take over. */
  TakeoverPriority turn(Heartbeat now, RoleRecord record) {
    if (!now.isStoredAs(heartbeat) || comparing.isEmpty()) {
      OperationContext context = engine.context();
      EngineNode node = engine.engine().node(context);
      comparing = Optional.of(node);
      heartbeat = Optional.of(now);
      now.holder().ifPresent(silent -> threads.execute(this::preparePromotion));
      pool = readPool(context, node);
      outdated = readOutdated(context, now, record.owner().instanceId());
      question = Optional.empty();
    }
    return compare(now, record, comparing.orElseThrow());
  }

  /** Does, while the heartbeat lease runs out, what clients would wait for afterwards. */
  private void preparePromotion() {
    try {
      OperationContext context = engine.context();
      var _ =
          context.run(
              Plan.builder().steps(engine.engine().node(context).preparePromotion()).build());
    } catch (Ec2ClusterException unprepared) {
      // The promotion works without it, and reports what is wrong.
    } catch (InterruptedException end) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Stops replicating from the old primary, and returns whether that is done. Does not take the
   * node's lock, whose holder may be waiting for the dead primary.
   */
  boolean stopStreaming() {
    OperationContext context = engine.context();
    EngineNode node = comparing.orElseGet(engine::node);
    if (node.standing().isPrimary()) {
      return true;
    }
    Report report =
        Interruptible.ask(() -> context.run(Plan.builder().steps(node.stopStreaming()).build()));
    if (report.outcome() != Outcome.DONE) {
      log.warn("this node cannot agree to a takeover", report.message());
    }
    return report.outcome() == Outcome.DONE;
  }

  private Optional<PoolMembers> readPool(OperationContext context, EngineNode node) {
    try {
      return Optional.of(calls.within(TIMEOUT, () -> PoolMembers.read(context, node)));
    } catch (Ec2ClusterException later) {
      return Optional.empty();
    }
  }

  /**
   * The candidates that lack the cluster's configuration. The result only breaks a tie, so it need
   * not be the same on all candidates.
   */
  private Set<String> readOutdated(OperationContext context, Heartbeat now, String primary) {
    if (context.settings().clusterConfig().isEmpty() || now.candidates().size() < 2) {
      return Set.of();
    }
    List<String> members = new ArrayList<>(now.candidates());
    members.add(primary);
    try {
      return MemberFacts.outdated(
          calls.within(TIMEOUT, () -> MemberFacts.read(context, members)), primary);
    } catch (Ec2ClusterException unknown) {
      return Set.of();
    }
  }

  private TakeoverPriority compare(Heartbeat free, RoleRecord record, EngineNode node) {
    Standing own = node.standing();
    Member old = Members.of(record.owner());
    AdmissionFacts facts =
        new AdmissionFacts(self, own)
            .withMissingSoftware(samples.missingSoftware())
            .withRecord(record)
            .withHeartbeat(free)
            .withAnswers(() -> ask(node, othersThan(old.instanceId(), free), old));
    Optional<String> objection = PrimaryAdmission.judge(Cause.TAKEOVER, Moment.BEFORE_CLAIM, facts);
    if (objection.isPresent()) {
      log.warn(STAYS_OUT, objection.get());
      return TakeoverPriority.NEVER;
    }
    position = own.position();
    return TakeoverPriority.rank(free, self, own, facts.answers(), outdated);
  }

  private List<Member> othersThan(String old, Heartbeat heartbeat) {
    return heartbeat.addresses().entrySet().stream()
        .filter(place -> !place.getKey().equals(self) && !place.getKey().equals(old))
        .map(place -> member(place.getKey(), HostAndPort.fromString(place.getValue())))
        .toList();
  }

  private static Member member(String instanceId, HostAndPort place) {
    return new Member(instanceId, place.getHost(), place.getPort());
  }

  /**
   * Asks the other servers, and returns the answers that come within a second. If an earlier
   * question to the old primary is still open, that machine counts as silent without another wait.
   */
  private Map<String, Standing> ask(EngineNode node, List<Member> others, Member old) {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    Map<Member, Future<Standing>> asked =
        Maps.toMap(others, other -> threads.submit(() -> node.standingOf(other)));
    Optional<Future<Standing>> open = question.filter(earlier -> !earlier.isDone());
    Future<Standing> toOld = open.orElseGet(() -> threads.submit(() -> node.standingOf(old)));
    question = Optional.of(toOld);
    Map<String, Standing> answers = new HashMap<>();
    asked.forEach((other, answer) -> {
      await(answer, end).ifPresent(standing -> answers.put(other.instanceId(), standing));
      answer.cancel(true);
    });
    await(toOld, open.isPresent() ? System.nanoTime() : end)
        .ifPresent(response -> answers.put(old.instanceId(), response));
    return answers;
  }

  private static Optional<Standing> await(Future<Standing> answer, long end) {
    try {
      return Optional.of(answer.get(end - System.nanoTime(), TimeUnit.NANOSECONDS));
    } catch (TimeoutException | ExecutionException unanswered) {
      return Optional.empty();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedOperationException(
          "interrupted while the other candidates were asked", interrupted);
    }
  }
}
