package io.ec2cluster.internal.agent;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.net.HostAndPort;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.internal.failover.AgentClient;
import io.ec2cluster.internal.failover.Heartbeat;
import io.ec2cluster.internal.failover.Peers;
import io.ec2cluster.internal.failover.Precedence;
import io.ec2cluster.internal.role.steps.Candidates;
import io.ec2cluster.internal.role.steps.PoolMembers;
import io.ec2cluster.role.Role;
import io.ec2cluster.role.RoleRecord;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Position;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.Standing;
import io.ec2cluster.spi.Standing.Answer;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The other nodes for automatic failover. For use by one thread. */
final class OtherCandidates implements Peers {
  /** How long a heartbeat waits to hear of an agent. A later answer counts for the next one. */
  private static final int ATTENDANCE_MILLIS = 100;

  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final String STAYS_OUT = "this node cannot take over";

  private final TimedCalls calls = new TimedCalls();
  private final AgentPart part;
  private final RoleEngine engine;
  private final String self;
  private final CandidateWatch members;
  private final PrimaryWatch primary;
  private final BooleanSupplier isGuarded;
  private final SeenHeartbeats heartbeats;
  private final News news;
  private final Map<String, Member> places = new HashMap<>();

  /** When the agents last said that they watch the heartbeat lease. */
  private final Map<String, Long> attended = new ConcurrentHashMap<>();

  /** The members by their addresses, because a promise is needed when no name may resolve. */
  private final Map<String, Member> resolved = new ConcurrentHashMap<>();

  /** Whose name is being looked up, so that a stalled resolver holds one thread for each. */
  private final Set<String> resolving = ConcurrentHashMap.newKeySet();

  private volatile Optional<Heartbeat> lease = Optional.empty();
  private volatile Optional<PoolMembers> pool = Optional.empty();
  private volatile Optional<Position> position = Optional.empty();

  /**
   * Members that do not answer hold their threads for some seconds more than they are waited for.
   */
  private final ExecutorService threads =
      Executors.newCachedThreadPool(
          new ThreadFactoryBuilder().setNameFormat("candidates-%d").setDaemon(true).build());

  /**
   * Creates it.
   *
   * @param isGuarded whether a watchdog runs that stops this node's engine; nobody may take over
   *     without one
   */
  OtherCandidates(
      AgentPart part,
      RoleEngine engine,
      String self,
      CandidateWatch members,
      PrimaryWatch primary,
      BooleanSupplier isGuarded,
      SeenHeartbeats heartbeats,
      News news) {
    this.part = part;
    this.engine = engine;
    this.self = self;
    this.members = members;
    this.primary = primary;
    this.isGuarded = isGuarded;
    this.heartbeats = heartbeats;
    this.news = news;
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
    if (!isGuarded.getAsBoolean()) {
      return Set.of();
    }
    if (primary.isToBePromoted()) {
      // If this node dies now, the other candidates have what they had before, and go on.
      return compared();
    }
    places.putAll(members.fit());
    Set<String> fit = members.fit().keySet();
    return primary.near().<Set<String>>map(near -> Sets.intersection(fit, near)).orElse(fit);
  }

  /** An answer counts for {@code failover-after}, which is enough for an agent to restart. */
  @Override
  public Set<String> attending(Set<String> instanceIds) {
    if (primary.isToBePromoted()) {
      return instanceIds;
    }
    CompletableFuture.allOf(
            places.values().stream()
                .filter(member -> instanceIds.contains(member.instanceId()))
                .map(member -> CompletableFuture.runAsync(() -> askAttendance(member), threads))
                .toArray(CompletableFuture[]::new))
        .handle((all, failure) -> true)
        .completeOnTimeout(false, ATTENDANCE_MILLIS, TimeUnit.MILLISECONDS)
        .join();
    long after = part.run("agent").context().settings().failoverAfter().toNanos();
    attended.values().removeIf(moment -> System.nanoTime() - moment > after);
    return Sets.intersection(instanceIds, attended.keySet()).immutableCopy();
  }

  private void askAttendance(Member member) {
    if (isYes("candidate " + member.instanceId(), agent(member).attendance())) {
      attended.put(member.instanceId(), System.nanoTime());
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
    return primary.replicas().flatMap(ConnectedReplicas::floor);
  }

  @Override
  public boolean areNear(Set<String> instanceIds) {
    return primary.near().map(near -> near.containsAll(instanceIds)).orElse(true);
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

  private boolean promises(Member member) {
    return isYes("promise of " + member, agent(member).promise(heartbeats.nonces()));
  }

  private AgentClient agent(Member member) {
    return AgentClient.of(
        part.run("agent").context(), part.id(), resolved.getOrDefault(member.instanceId(), member));
  }

  private boolean isYes(String subject, AgentClient.Reply reply) {
    reply.whyNot().ifPresentOrElse(why -> news.say(subject, why), () -> news.isWell(subject));
    return reply.whyNot().isEmpty();
  }

  @Override
  public CompletableFuture<Precedence> turn(Heartbeat now, RoleRecord record) {
    OperationContext context = part.run("agent").context();
    EngineNode node = engine.node(context);
    if (lease.filter(now::isSameWrite).isEmpty()) {
      lease = Optional.of(now);
      pool = readPool(context, node);
    }
    return CompletableFuture.completedFuture(compare(now, record, node));
  }

  private Optional<PoolMembers> readPool(OperationContext context, EngineNode node) {
    try {
      return Optional.of(
          calls.within(TIMEOUT, () -> PoolMembers.read(context, new Candidates(context).of(node))));
    } catch (Ec2ClusterException later) {
      return Optional.empty();
    }
  }

  private Precedence compare(Heartbeat free, RoleRecord record, EngineNode node) {
    Standing own = node.standing();
    boolean mayBe =
        own.answer() == Answer.UNTOLD
            || (own.role().equals(Optional.of(Role.REPLICA)) && own.unfit().isEmpty());
    if (!mayBe) {
      news.say(STAYS_OUT, own.unfit().orElse(own.description()));
      return Precedence.NEVER;
    }
    if (free.isBelowFloor(own.position())) {
      news.say(
          STAYS_OUT,
          "it lacks data that the primary's last heartbeat demands: %s. Bring the primary back, or accept the loss with 'ec2cluster promote'"
              .formatted(own.description()));
      return Precedence.NEVER;
    }
    position = own.position();
    try {
      Member old = PoolMembers.of(record.owner());
      Map<String, Standing> answers = ask(node, others(free, old.instanceId()), old);
      if (Optional.ofNullable(answers.get(old.instanceId()))
          .filter(Standing::isPrimary)
          .isPresent()) {
        return Precedence.NEVER;
      }
      Map<String, Position> positions = new HashMap<>();
      answers.forEach(
          (id, standing) ->
              standing
                  .position()
                  .filter(any -> free.candidates().contains(id))
                  .ifPresent(position -> positions.put(id, position)));
      return Precedence.of(free, self, own.position(), positions);
    } catch (Ec2ClusterException unknown) {
      return free.answers() == 0 ? Precedence.LATER : Precedence.NEVER;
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

  /** The answers that come within a second. */
  private Map<String, Standing> ask(EngineNode node, List<Member> others, Member old) {
    List<Member> asked = ImmutableList.<Member>builder().addAll(others).add(old).build();
    List<Callable<Standing>> questions =
        asked.stream().<Callable<Standing>>map(member -> () -> node.standingOf(member)).toList();
    Map<String, Standing> answers = new HashMap<>();
    try {
      List<Future<Standing>> heard = threads.invokeAll(questions, 1, TimeUnit.SECONDS);
      for (int i = 0; i < heard.size(); i++) {
        if (!heard.get(i).isCancelled()) {
          answers.put(asked.get(i).instanceId(), heard.get(i).get());
        }
      }
      return answers;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedOperationException(
          "interrupted while the other candidates were asked", interrupted);
    } catch (ExecutionException failed) {
      throw new IllegalStateException("a candidate could not be asked", failed);
    }
  }
}
