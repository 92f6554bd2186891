package io.ec2cluster.internal.agent.failover;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.net.HostAndPort;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.Report;
import io.ec2cluster.Time;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.agent.monitor.MemberSampler;
import io.ec2cluster.internal.agent.monitor.PrimaryTerm;
import io.ec2cluster.internal.agent.monitor.ReplicaSample;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.failover.AgentClient;
import io.ec2cluster.internal.failover.Heartbeat;
import io.ec2cluster.internal.failover.Peers;
import io.ec2cluster.internal.failover.TakeoverPriority;
import io.ec2cluster.internal.role.steps.PoolMembers;
import io.ec2cluster.role.RoleRecord;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Position;
import io.ec2cluster.spi.Standing;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The other nodes for automatic failover. For use by one thread. */
final class PeerAgents implements Peers {
  /** How long a heartbeat waits to hear of an agent. A later answer counts for the next one. */
  private static final int REACHABILITY_MILLIS = 100;

  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final String STAYS_OUT = "this node cannot take over";

  private final TimeLimiter calls = new TimeLimiter();
  private final ManagedEngine engine;
  private final Samples samples;
  private final String self;
  private final MemberSampler members;
  private final TakeoverPromotion promotion;
  private final WatchdogSupervisor guard;
  private final RecentHeartbeats heartbeats;
  private final Time time;
  private final AgentLog log;
  private final Map<String, Member> places = new HashMap<>();

  /** When the agents last said that they watch the heartbeat lease. */
  private final Map<String, Long> attended = new ConcurrentHashMap<>();

  /** The members by their addresses, because a promise is needed when no name may resolve. */
  private final Map<String, Member> resolved = new ConcurrentHashMap<>();

  /** Whose name is being looked up, so that a stalled resolver holds one thread for each. */
  private final Set<String> resolving = ConcurrentHashMap.newKeySet();

  /** The last question to the old primary under this lease. */
  private Optional<Future<Standing>> question = Optional.empty();

  /** The engine for all comparisons under this lease: it may remember what has cost a login. */
  private Optional<EngineNode> comparing = Optional.empty();

  private volatile Optional<Heartbeat> lease = Optional.empty();
  private volatile Optional<PoolMembers> pool = Optional.empty();
  private volatile Optional<Position> position = Optional.empty();

  /**
   * Members that do not answer hold their threads for some seconds more than they are waited for.
   */
  private final ExecutorService threads =
      Executors.newCachedThreadPool(
          new ThreadFactoryBuilder().setNameFormat("candidates-%d").setDaemon(true).build());

  PeerAgents(
      ManagedEngine engine,
      Samples samples,
      MemberSampler members,
      TakeoverPromotion promotion,
      WatchdogSupervisor guard,
      RecentHeartbeats heartbeats,
      AgentLog log) {
    this.engine = engine;
    this.samples = samples;
    this.self = samples.self();
    this.members = members;
    this.promotion = promotion;
    this.guard = guard;
    this.heartbeats = heartbeats;
    this.time = engine.context().time();
    this.log = log;
  }

  /** The pool when this node first compared itself under this lease; empty if it was not read. */
  Optional<PoolMembers> pool() {
    return pool;
  }

  /** How far this node's data went when it last compared itself with the others. */
  Optional<Position> own() {
    return position;
  }

  /** The candidates of the lease when this node last compared itself with them. */
  Set<String> compared() {
    return lease.map(Heartbeat::candidates).orElse(Set.of());
  }

  @Override
  public Set<String> fit() {
    if (!guard.ensureRunning()) {
      return Set.of();
    }
    if (promotion.isPending()) {
      // If this node dies now, the other candidates have what they had before, and go on.
      return compared();
    }
    places.putAll(members.fit());
    Set<String> fit = members.fit().keySet();
    return samples.term().map(term -> term.candidatesAmong(fit)).orElse(Set.of());
  }

  private Optional<ReplicaSample> replicas() {
    return samples.term().flatMap(PrimaryTerm::replicas);
  }

  /**
   * The replicas that are connected and caught up; empty if the engine has no way to report them.
   */
  private Optional<Set<String>> caughtUp() {
    return samples.term().map(PrimaryTerm::caughtUp).orElse(Optional.of(Set.of()));
  }

  /**
   * An answer counts for {@code failover-after}, which is enough for an agent to restart. After a
   * quarter of that time the question is repeated.
   */
  @Override
  public Set<String> attending(Set<String> instanceIds) {
    if (promotion.isPending()) {
      return instanceIds;
    }
    ClusterSettings settings = engine.context().settings();
    long after = settings.failoverAfter().toNanos();
    CompletableFuture.allOf(
            places.values().stream()
                .filter(member -> instanceIds.contains(member.instanceId()))
                .filter(member -> !hasAnswered(member.instanceId(), after / 4))
                .map(member -> CompletableFuture.runAsync(() -> checkReachability(member), threads))
                .toArray(CompletableFuture[]::new))
        .handle((all, failure) -> true)
        .completeOnTimeout(false, REACHABILITY_MILLIS, TimeUnit.MILLISECONDS)
        .join();
    attended.values().removeIf(moment -> time.nanos() - moment > after);
    // A frozen machine closes no connection, and commits would wait for it until it is found unfit.
    members.setDoubtful(
        settings.synchronous().replicas() > 0
            && !instanceIds.stream().allMatch(id -> hasAnswered(id, after / 2)));
    return Sets.intersection(instanceIds, attended.keySet()).immutableCopy();
  }

  private boolean hasAnswered(String instanceId, long withinNanos) {
    Long at = attended.get(instanceId);
    return at != null && time.nanos() - at < withinNanos;
  }

  private void checkReachability(Member member) {
    if (isYes("candidate " + member.instanceId(), agent(member).checkReachability())) {
      attended.put(member.instanceId(), time.nanos());
    }
    if (resolving.add(member.instanceId())) {
      resolve(member);
    }
  }

  private void resolve(Member member) {
    try {
      String address = InetAddress.getAllByName(member.host())[0].getHostAddress();
      resolved.put(member.instanceId(), new Member(member.instanceId(), address, member.port()));
    } catch (UnknownHostException unresolved) {
      // The last address stays. An agent says who it is, so a wrong one does no harm.
    } finally {
      resolving.remove(member.instanceId());
    }
  }

  @Override
  public Map<String, String> places() {
    return Maps.transformValues(
        places, place -> HostAndPort.fromParts(place.host(), place.port()).toString());
  }

  @Override
  public Optional<Position> floor() {
    return replicas().flatMap(ReplicaSample::floor);
  }

  @Override
  public boolean areCaughtUp(Set<String> instanceIds) {
    return caughtUp().map(caughtUp -> caughtUp.containsAll(instanceIds)).orElse(true);
  }

  /** Asks the agents, all at once. */
  @Override
  public CompletableFuture<Boolean> promise(String instanceId, Heartbeat lease) {
    Optional<Member> member = Optional.ofNullable(places.get(instanceId));
    return member.isEmpty()
        ? CompletableFuture.completedFuture(false)
        : CompletableFuture.supplyAsync(() -> promises(member.get()), threads)
            .completeOnTimeout(false, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Tells the other candidates to read the record now: commits may wait for them to follow. */
  void wake() {
    lease.stream()
        .flatMap(last -> others(last, self).stream())
        .forEach(member -> threads.execute(() -> agent(member).wake()));
  }

  private boolean promises(Member member) {
    return isYes("promise of " + member, agent(member).promise(heartbeats.nonces()));
  }

  private AgentClient agent(Member member) {
    return AgentClient.of(
        engine.context(), engine.id(), resolved.getOrDefault(member.instanceId(), member));
  }

  private boolean isYes(String subject, AgentClient.CallResult reply) {
    reply.whyNot().ifPresentOrElse(why -> log.warn(subject, why), () -> log.clearWarning(subject));
    return reply.whyNot().isEmpty();
  }

  @Override
  public CompletableFuture<TakeoverPriority> turn(Heartbeat now, RoleRecord record) {
    if (!now.isStoredAs(lease)) {
      OperationContext context = engine.context();
      EngineNode node = engine.engine().node(context);
      comparing = Optional.of(node);
      lease = Optional.of(now);
      now.holder().ifPresent(silent -> threads.execute(this::preparePromotion));
      pool = readPool(context, node);
      question = Optional.empty();
    }
    return CompletableFuture.completedFuture(compare(now, record, comparing.orElseThrow()));
  }

  /** Does, while the lease runs out, what clients would wait for afterwards. */
  private void preparePromotion() {
    try {
      OperationContext context = engine.context();
      Report unused =
          context.run(
              Plan.builder().steps(engine.engine().node(context).preparePromotion()).build());
    } catch (Ec2ClusterException unprepared) {
      // The promotion works without it, and reports what is wrong.
    } catch (InterruptedException end) {
      Thread.currentThread().interrupt();
    }
  }

  private Optional<PoolMembers> readPool(OperationContext context, EngineNode node) {
    try {
      return Optional.of(calls.within(TIMEOUT, () -> PoolMembers.read(context, node)));
    } catch (Ec2ClusterException later) {
      return Optional.empty();
    }
  }

  private TakeoverPriority compare(Heartbeat free, RoleRecord record, EngineNode node) {
    Standing own = node.standing();
    Optional<String> whyNot = TakeoverPriority.whyNot(free, own);
    if (whyNot.isPresent()) {
      log.warn(STAYS_OUT, whyNot.get());
      return TakeoverPriority.NEVER;
    }
    position = own.position();
    try {
      Member old = PoolMembers.of(record.owner());
      Map<String, Standing> answers = ask(node, others(free, old.instanceId()), old);
      return TakeoverPriority.of(free, self, own, old.instanceId(), answers);
    } catch (Ec2ClusterException unknown) {
      return TakeoverPriority.withoutAnswers(free);
    }
  }

  private List<Member> others(Heartbeat lease, String old) {
    return lease.places().entrySet().stream()
        .filter(place -> !place.getKey().equals(self) && !place.getKey().equals(old))
        .map(place -> member(place.getKey(), HostAndPort.fromString(place.getValue())))
        .toList();
  }

  private static Member member(String instanceId, HostAndPort place) {
    return new Member(instanceId, place.getHost(), place.getPort());
  }

  /**
   * The answers that come within a second. A dead machine is silent: if the question that prepared
   * the takeover is still open, clients are not kept waiting for a second one.
   */
  private Map<String, Standing> ask(EngineNode node, List<Member> others, Member old) {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    Map<Member, Future<Standing>> asked =
        Maps.toMap(others, other -> threads.submit(() -> node.standingOf(other)));
    Optional<Future<Standing>> open = question.filter(earlier -> !earlier.isDone());
    Future<Standing> toOld = open.orElseGet(() -> threads.submit(() -> node.standingOf(old)));
    question = Optional.of(toOld);
    Map<String, Standing> answers = new HashMap<>();
    asked.forEach(
        (other, answer) -> {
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
