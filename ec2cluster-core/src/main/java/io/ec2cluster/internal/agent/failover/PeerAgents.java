package io.ec2cluster.internal.agent.failover;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.net.HostAndPort;
import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.Time;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.agent.monitor.MemberSampler;
import io.ec2cluster.internal.agent.monitor.PrimaryTerm;
import io.ec2cluster.internal.agent.monitor.ReplicaSample;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.agent.rules.ServerState;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import io.ec2cluster.internal.os.threads.TimeLimiter;
import io.ec2cluster.internal.primary.failover.AgentClient;
import io.ec2cluster.internal.primary.failover.CandidateFacts;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.primary.failover.Peers;
import io.ec2cluster.internal.primary.failover.TakeoverPriority;
import io.ec2cluster.internal.primary.failover.Waiver;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.Position;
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
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The other nodes for automatic failover. For use by one thread. */
final class PeerAgents implements Peers {
  /** How long a heartbeat waits to hear of an agent. A later answer counts for the next one. */
  private static final int REACHABILITY_MILLIS = 100;

  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final Duration PROOF_TIMEOUT = Duration.ofSeconds(4);

  private final ManagedEngine engine;
  private final Samples samples;

  private final MemberSampler members;
  private final TakeoverPromotion promotion;
  private final SynchronousReplicas commits;
  private final WatchdogSupervisor guard;
  private final RecentHeartbeats heartbeats;
  private final Time time;
  private final AgentLog log;
  private final Map<String, Member> addresses = new HashMap<>();

  /** When the agents last said that they watch the heartbeat lease. */
  private final Map<String, Long> attended = new ConcurrentHashMap<>();

  /** The last restore after which {@link #attended} was emptied. */
  private long restoreEpoch;

  /** The members with their IP addresses, because a promise may be needed while DNS is down. */
  private final Map<String, Member> resolved = new ConcurrentHashMap<>();

  /** Whose name is being looked up, so that a stalled resolver holds one thread for each. */
  private final Set<String> resolving = ConcurrentHashMap.newKeySet();

  /** The Availability Zones that the agents have told; an empty one for a node without. */
  private final Map<String, Optional<String>> zones = new ConcurrentHashMap<>();

  private final TimeLimiter calls = new TimeLimiter();
  private final AbsentCandidates absent;
  private final CandidatePoll comparison;
  private final CandidacyLog reasons;

  /** The minimum position of the nodes last found fit; empty to keep that of the last heartbeat. */
  private Optional<Position> minimumPosition = Optional.empty();

  /**
   * Has no size limit, because a silent member holds its thread for longer than it is waited for.
   */
  private final ExecutorService threads =
      Executors.newCachedThreadPool(DaemonThreads.factory("candidates"));

  PeerAgents(
      ManagedEngine engine,
      Samples samples,
      MemberSampler members,
      TakeoverPromotion promotion,
      SynchronousReplicas commits,
      WatchdogSupervisor guard,
      RecentHeartbeats heartbeats,
      AgentLog log) {
    this.engine = engine;
    this.samples = samples;

    this.members = members;
    this.promotion = promotion;
    this.commits = commits;
    this.guard = guard;
    this.heartbeats = heartbeats;
    this.time = engine.context().time();
    this.log = log;
    this.absent = new AbsentCandidates(engine.context(), samples, commits, this::isAnyRestarting);
    this.reasons = new CandidacyLog(members, time, log);
    this.comparison = new CandidatePoll(engine, samples, threads, log);
  }

  CandidatePoll comparison() {
    return comparison;
  }

  /** Called when this node has taken the role with this grant, whose candidates are now its own. */
  void inherit(Heartbeat grant) {
    comparison.onTaken(grant);
    absent.onInherited(grant.candidates(), grant.minimumPosition());
    for (Member other : comparison.others()) {
      addresses.put(other.instanceId(), other);
      attended.put(other.instanceId(), time.nanos());
    }
  }

  /** Called at the start, with what the last agent had as {@link #known}. */
  void inherit(List<Member> known) {
    known.forEach(member -> addresses.put(member.instanceId(), member));
    members.inherit(Map.copyOf(addresses));
  }

  /** All members that have been candidates, with their IP addresses where known. */
  List<Member> known() {
    return addresses.values().stream()
        .map(member -> resolved.getOrDefault(member.instanceId(), member))
        .toList();
  }

  @Override
  public Set<String> fit() {
    minimumPosition = replicas().flatMap(ReplicaSample::minimumPosition);
    samples.term().ifPresent(term -> term.markCandidatesAbsent(false));
    if (!guard.ensureRunning()) {
      // The role was offered during this very round, so this heartbeat is the last.
      return guard.isRetired() && absent.isStopPlanned() ? kept() : Set.of();
    }
    if (promotion.isAlone()) {
      absent.onPresent(Set.of(), minimumPosition);
      return Set.of();
    }
    if (promotion.isPending()) {
      // If this node dies now, the other candidates have what they had before, and go on.
      absent.onInherited(comparison.candidates(), comparison.minimumPosition());
      minimumPosition = absent.isWithinLag() ? Optional.empty() : minimumPosition;
      return comparison.candidates();
    }
    Map<String, Member> fit = members.fit();
    addresses.putAll(fit);
    Set<String> present =
        samples.term().map(term -> term.candidatesAmong(fit.keySet())).orElse(Set.of());
    samples
        .term()
        .filter(term -> samples.lastState() == ServerState.PRIMARY)
        .ifPresent(term -> reasons.update(term, present));
    if (present.isEmpty()) {
      return kept();
    }
    absent.onPresent(present, minimumPosition);
    return present;
  }

  private Set<String> kept() {
    Set<String> kept = absent.kept();
    if (!kept.isEmpty()) {
      minimumPosition = Optional.empty();
      samples.term().ifPresent(term -> term.markCandidatesAbsent(true));
    }
    return kept;
  }

  private boolean isAnyRestarting(Set<String> instanceIds) {
    return !askAll(
            instanceIds, member -> facts(member).filter(CandidateFacts::restarting).isPresent())
        .isEmpty();
  }

  private Optional<CandidateFacts> facts(Member member) {
    return agent(member).read(CandidateFacts.PATH, CandidateFacts.class);
  }

  @Override
  public Optional<Position> minimumPosition() {
    return minimumPosition;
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
      comparison.others().forEach(other -> attended.put(other.instanceId(), time.nanos()));
      return instanceIds;
    }
    forgetAnswersBeforeRestore();
    long after = engine.context().settings().failoverAfter().toNanos();
    CompletableFuture.allOf(
            addresses.values().stream()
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
        commits.replicas() > 0 && !instanceIds.stream().allMatch(id -> hasAnswered(id, after / 2)));
    return Sets.intersection(instanceIds, attended.keySet()).immutableCopy();
  }

  private void forgetAnswersBeforeRestore() {
    Optional<RoleRecord> restored =
        samples.record().filter(record -> record.epoch() == record.restoreEpoch());
    if (restored.isPresent() && restored.get().epoch() > restoreEpoch) {
      restoreEpoch = restored.get().epoch();
      attended.clear();
    }
  }

  private boolean hasAnswered(String instanceId, long withinNanos) {
    Long at = attended.get(instanceId);
    return at != null && time.nanos() - at < withinNanos;
  }

  private void checkReachability(Member member) {
    if (isReachable(member)) {
      attended.put(member.instanceId(), time.nanos());
      if (!zones.containsKey(member.instanceId())) {
        facts(member).ifPresent(told -> zones.put(member.instanceId(), told.zone()));
      }
    }
    if (resolving.add(member.instanceId())) {
      resolve(member);
    }
  }

  private boolean isReachable(Member member) {
    String subject = "failover candidate " + member.instanceId();
    AgentClient.CallResult reply = agent(member).checkReachability();
    if (reply.verdict() != AgentClient.Status.ABSENT) {
      return isYes(subject, reply);
    }
    log.warn(
        subject,
        reply.reason()
            + ". That node cannot take over without its agent, which may just be starting");
    return false;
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
  public Map<String, String> addresses() {
    return Maps.transformValues(
        addresses, place -> HostAndPort.fromParts(place.host(), place.port()).toString());
  }

  @Override
  public boolean areCaughtUp(Set<String> instanceIds) {
    return caughtUp().map(caughtUp -> caughtUp.containsAll(instanceIds)).orElse(true);
  }

  @Override
  public boolean areInOwnZones(Set<String> instanceIds) {
    Optional<String> own = engine.context().cloud().metadata().availabilityZone();
    return Stream.concat(
                Stream.of(own),
                instanceIds.stream().map(id -> zones.getOrDefault(id, Optional.empty())))
            .flatMap(Optional::stream)
            .distinct()
            .count()
        > instanceIds.size();
  }

  @Override
  public TakeoverPriority turn(Heartbeat heartbeat, RoleRecord record) {
    return comparison.turn(heartbeat, record);
  }

  @Override
  public Set<String> promising(Set<String> instanceIds) {
    return askAll(
        instanceIds,
        member ->
            isYes(
                "asking " + member + " to put off a takeover",
                agent(member).promise(heartbeats.nonces())));
  }

  @Override
  public Set<String> waiving(Set<String> instanceIds, Waiver waiver) {
    return askAll(
        instanceIds,
        member ->
            isYes(
                "asking " + member + " not to take over",
                agent(member).waive(waiver, heartbeats.nonces())));
  }

  @Override
  public Set<String> approving(Set<String> instanceIds, Heartbeat heartbeat) {
    comparison.others().forEach(other -> addresses.put(other.instanceId(), other));
    return askAll(
        instanceIds,
        member ->
            isYes(
                "asking " + member + " to agree to a takeover",
                AgentClient.of(engine.context(), engine.id(), member).second(heartbeat)));
  }

  @Override
  public OwnerLife lifeOf(RoleRecord record) {
    try {
      return calls.within(PROOF_TIMEOUT, () -> engine.context().cloud().liveness().lifeOf(record));
    } catch (Ec2ClusterException unanswered) {
      log.warn("the state of the silent primary", "is not known: " + unanswered.getMessage());
      return OwnerLife.NOT_PROVEN;
    }
  }

  @Override
  public boolean stopStreaming(Heartbeat heartbeat) {
    return comparison.stopStreaming();
  }

  /** Asks these nodes at once, and returns those that say yes. */
  private Set<String> askAll(Set<String> instanceIds, Predicate<Member> question) {
    Map<String, CompletableFuture<Boolean>> answers =
        Maps.toMap(instanceIds, id -> ask(id, question));
    return ImmutableSet.copyOf(Maps.filterValues(answers, CompletableFuture::join).keySet());
  }

  /** A second of silence means no. */
  private CompletableFuture<Boolean> ask(String instanceId, Predicate<Member> question) {
    Member member = addresses.get(instanceId);
    return member == null
        ? CompletableFuture.completedFuture(false)
        : CompletableFuture.supplyAsync(() -> question.test(member), threads)
            .completeOnTimeout(false, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Tells the other candidates to read the record now: commits may wait for them to follow. */
  void wake() {
    comparison.others().forEach(member -> threads.execute(() -> agent(member).wake()));
  }

  private AgentClient agent(Member member) {
    return AgentClient.of(
        engine.context(), engine.id(), resolved.getOrDefault(member.instanceId(), member));
  }

  private boolean isYes(String subject, AgentClient.CallResult reply) {
    reply.whyNot().ifPresentOrElse(why -> log.warn(subject, why), () -> log.clearWarning(subject));
    return reply.whyNot().isEmpty();
  }
}
