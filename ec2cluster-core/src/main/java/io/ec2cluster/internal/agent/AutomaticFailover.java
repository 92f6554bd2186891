package io.ec2cluster.internal.agent;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.Time;
import io.ec2cluster.internal.agent.HealthAnswers.Health;
import io.ec2cluster.internal.failover.BootClock;
import io.ec2cluster.internal.failover.FailoverNode;
import io.ec2cluster.internal.failover.Heartbeat;
import io.ec2cluster.internal.failover.Leadership;
import io.ec2cluster.internal.failover.MachineClock;
import io.ec2cluster.internal.failover.NodePorts;
import io.ec2cluster.internal.failover.PastTakeovers;
import io.ec2cluster.internal.failover.StoredHeartbeats;
import io.ec2cluster.internal.failover.Watchdog;
import io.ec2cluster.internal.failover.WriteLease;
import io.ec2cluster.internal.failover.WriteLeaseFile;
import io.ec2cluster.internal.role.steps.NodeLook;
import io.ec2cluster.internal.role.transfer.TakenRole;
import io.ec2cluster.internal.write.Nonces;
import io.ec2cluster.role.Owner;
import io.ec2cluster.role.Role;
import io.ec2cluster.role.RoleRecord;
import io.ec2cluster.role.RoleState;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.RoleEngine;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * {@code failover: automatic} for one engine. As the primary this node keeps the heartbeat lease
 * and its write lease; as a replica it takes over from a primary whose lease is over. {@link
 * #round}, {@link #look} and {@link #promote} each have a thread of their own.
 */
final class AutomaticFailover {
  private static final String HEARTBEAT = "heartbeat lease";
  private static final String WRITES = "write lease";
  private static final Duration LOOK = Duration.ofSeconds(1);

  /** How long a new primary may take to publish itself, while the others look out for it. */
  private static final Duration SUCCESSION = Duration.ofSeconds(15);

  /** How old a reading of the role record must be to count, after a write whose answer was late. */
  private static final Duration SETTLING = Duration.ofSeconds(5);

  /** How long the commits of a new primary wait for the other candidates to follow it. */
  private static final Duration FOLLOWING = Duration.ofSeconds(10);

  /** A frozen engine has ended before another node could take over from a frozen machine. */
  private static final double SILENCE = 0.6;

  private final AgentPart part;
  private final RoleEngine engine;
  private final EngineState state;

  private final Duration after;
  private final Time time;
  private final News news;
  private final Runnable unread;
  private final Runnable urgent;
  private final Runnable changed;
  private final MachineClock clock = new BootClock();
  private final WriteLeaseFile lease;
  private final PrimaryWatch primary;
  private final QuickRoleRecord record;
  private final TakeoverPromotion promotion;
  private final StrayPrimary stray;
  private final CandidateWatch members;
  private final SeenHeartbeats seen;
  private final OtherCandidates others;
  private final AwaitedReplicas awaited;
  private final TakeoverNotes notes;
  private final FailoverNode node;
  private volatile boolean leads;

  /** Whether the heartbeat lease names another node. */
  private volatile boolean hasSuccessor;

  /** When this node's last promotion ended, by the monotonic clock. */
  private volatile Optional<Long> promotedAt = Optional.empty();

  /** When this node lost the role, by the monotonic clock. */
  private long lost;

  /** The heartbeat lease's last grant, and when this node first saw it. */
  private long token;

  private long granted;

  /** The last write of the role record after which a reading was asked for. */
  private long reread;

  private Optional<Watchdog> watchdog = Optional.empty();

  /**
   * Creates it without starting anything.
   *
   * @param watch makes the watch for members that could take over from this node, which wants to
   *     know who is connected
   * @param unread makes the role record be read soon
   * @param urgent makes room for a promotion, by ending the tasks that are under way
   * @param changed called when the engine has become the primary, and when that is published
   */
  AutomaticFailover(
      AgentPart part,
      RoleEngine engine,
      EngineState state,
      Function<Supplier<Set<String>>, CandidateWatch> watch,
      Time time,
      RandomGenerator random,
      News news,
      Runnable unread,
      Runnable urgent,
      Runnable changed) {
    this.part = part;
    this.engine = engine;
    this.state = state;

    this.time = time;
    this.lost = time.nanos();
    this.news = news;
    this.unread = unread;
    this.urgent = urgent;
    this.changed = changed;
    OperationContext context = part.run("agent").context();
    this.after = context.settings().failoverAfter();
    this.lease = WriteLeaseFile.of(context);
    WriteLease writes = lease.open();
    state.writeLease = () -> writes.left(clock.nanos());
    this.stray = new StrayPrimary(state);
    this.promotion =
        new TakeoverPromotion(
            part, engine, this::takenRole, () -> hasSuccessor, clock, lease, news);
    this.primary =
        new PrimaryWatch(
            part,
            engine,
            promotion,
            this::isShutDown,
            clock,
            Duration.ofMillis((long) (after.toMillis() * SILENCE)),
            news);
    this.record = new QuickRoleRecord(part, engine, state, lease::reinstate, time, news);

    this.seen = new SeenHeartbeats(StoredHeartbeats.of(context), state, time);
    this.members = watch.apply(() -> primary.near().orElse(Set.of()));
    this.awaited =
        new AwaitedReplicas(
            part, engine, () -> members.alive().orElse(Map.of()), this::connected, news);
    this.notes = new TakeoverNotes(PastTakeovers.of(context), time, random, news);
    this.others =
        new OtherCandidates(
            part, engine, state.self(), members, primary, this::isGuarded, seen, news);
    this.node =
        FailoverNode.of(
            new NodePorts(
                state.self(),
                after,
                seen,
                record,
                others,
                primary,
                awaited,
                clock,
                time::now,
                () -> Nonces.fresh(random)),
            new Leadership(writes));
  }

  /** Does this node's part, and then pauses. */
  void round() throws InterruptedException {
    if (node.role().isEmpty()) {
      // Before any request, because it cancels a promotion.
      tell(Optional.empty());
    }
    if (node.role().isEmpty() && !runs()) {
      // Without a running engine a node can neither be the primary nor become it, but may come
      // back.
      seen.read().join().ifPresent(this::lookOut);
      time.sleep(LOOK);
      return;
    }
    state.read().ifPresent(this::weigh);
    Duration pause = node.round().join();
    seen.problem()
        .ifPresentOrElse(
            why -> news.say(HEARTBEAT, "no answer: " + why), () -> news.isWell(HEARTBEAT));
    tell(node.role());
    if (!leads) {
      seen.last().ifPresent(this::lookOut);
      seen.last().filter(last -> stray.isProven(last, time.nanos())).ifPresent(this::fence);
    }
    time.sleep(pause);
  }

  /**
   * Lets this node follow a new primary at once: the heartbeat lease, which is read more often than
   * the role record, tells that there is one.
   */
  private void lookOut(Heartbeat last) {
    if (last.token() != token) {
      token = last.token();
      granted = time.nanos();
    }
    boolean known =
        state
            .read()
            .flatMap(EngineState.Read::record)
            .filter(record -> record.state() == RoleState.PUBLISHED)
            .filter(record -> record.token().equals(OptionalLong.of(token)))
            .isPresent();
    if (!known && time.nanos() - granted < SUCCESSION.toNanos()) {
      unread.run();
    }
  }

  /** A reading that came too soon after this node's write is repeated once, when it would count. */
  private void weigh(EngineState.Read read) {
    long written = record.written();
    if (read.begun() - written > SETTLING.toNanos()) {
      read.record().filter(record::isSettled).ifPresent(this::sees);
    } else if (time.nanos() - written > SETTLING.toNanos() && reread != written) {
      reread = written;
      unread.run();
    }
  }

  private void sees(RoleRecord read) {
    node.sees(read);
    if (state.isPublished(read)) {
      node.isPromoted();
    }
  }

  private void fence(Heartbeat last) {
    news.say(
        WRITES,
        "%s runs as a primary here, and %s has the role: it is killed"
            .formatted(part.id(), last.holder().orElseThrow()));
    lease.revoke();
    boolean unused = isGuarded();
  }

  /** The members that commits can wait for. Not known while they turn to a new primary. */
  private Optional<Set<String>> connected() {
    if (promotion.isPending()
        || promotedAt.filter(at -> time.nanos() - at < FOLLOWING.toNanos()).isPresent()) {
      return Optional.empty();
    }
    Optional<Set<String>> alive = members.alive().map(Map::keySet);
    if (primary.near().isEmpty()) {
      return alive;
    }
    return primary
        .replicas()
        .map(ConnectedReplicas::near)
        .flatMap(
            near ->
                near.isEmpty()
                    ? Optional.of(near)
                    : alive.map(ids -> Sets.intersection(near, ids).immutableCopy()));
  }

  /** By the last probe, however old: the next one may be waiting for a dead primary. */
  private boolean runs() {
    return state
        .seen()
        .map(EngineState.Seen::look)
        .filter(look -> look.runsAs(Role.PRIMARY) || look.runsAs(Role.REPLICA))
        .isPresent();
  }

  private void tell(Optional<RoleRecord> role) {
    boolean led = leads;
    leads = role.isPresent();
    state.succeeds = role.filter(taken -> taken.state() == RoleState.CLAIMED).isPresent();
    state.candidates = leads ? OptionalInt.of(node.candidates().size()) : OptionalInt.empty();
    hasSuccessor = node.candidates().stream().anyMatch(id -> !id.equals(state.self()));
    if (led && !leads) {
      primary.rests();
      lost = time.nanos();
    }
    if (leads) {
      stray.reset();
    } else {
      judgeEnd();
    }
    if (!led && role.filter(taken -> taken.previous().isPresent()).isPresent()) {
      Owner old = role.get().previous().orElseThrow().owner();
      state.takeovers.incrementAndGet();
      news.say(
          "takes over the role of %s, epoch %d: the heartbeat lease of its primary %s is over"
              .formatted(state.cluster(), role.get().epoch(), old));
      notes.begins(old.instanceId(), state.self(), role.get().epoch());
    }
  }

  /**
   * After a handover the engine is a replica when the role is lost. Else the write lease has
   * stopped it, and {@link RoleWatch} brings it back.
   */
  private void judgeEnd() {
    Optional<NodeLook> look =
        state.seen().filter(seen -> seen.begun() - lost > 0).map(EngineState.Seen::look);
    if (look.filter(seen -> seen.runsAs(Role.REPLICA)).isPresent()) {
      // While the watchdog runs, this may be a replica whose promotion is still to come.
      if (lease.hasEnded(clock.nanos()) && !new Watchdog(lease, List.of()).runs()) {
        lease.retire();
      }
      news.isWell(WRITES);
    } else if (look.isPresent() && lease.hasEnded(clock.nanos())) {
      news.say(WRITES, "over: %s may not accept writes here, and is stopped".formatted(part.id()));
    }
  }

  /** Starts the watchdog if it does not run. */
  private synchronized boolean isGuarded() {
    if (lease.isRetired()) {
      return false;
    }
    if (watchdog.isEmpty()) {
      List<String> kill = engine.node(part.run("agent").context()).killCommand();
      if (kill.isEmpty()) {
        news.say(
            "watchdog",
            "nothing is known that stops "
                + part.id()
                + " at once: nobody may take over from here");
        return false;
      }
      watchdog = Optional.of(new Watchdog(lease, kill));
    }
    try {
      watchdog.get().start();
      news.isWell("watchdog");
      return true;
    } catch (EnvironmentException notStarted) {
      news.say("watchdog", String.valueOf(notStarted.getMessage()));
      return false;
    }
  }

  /** Looks at the engine while this node is the primary. */
  void look() {
    if (leads) {
      primary.look();
    }
  }

  /** Promotes the engine once this node has taken the role. */
  void promote() throws InterruptedException {
    if (primary.isToBePromoted()) {
      boolean unused = isGuarded();
      urgent.run();
    }
    promotion.attempt();
    awaited.round();
    notes.round();
  }

  /** What a promotion has to know after this node has written the role record. */
  private TakenRole takenRole(Optional<String> nonce) {
    Optional<Set<String>> followers =
        awaited.replicas() == 0
            ? Optional.empty()
            : Optional.of(
                Sets.difference(others.compared(), ImmutableSet.of(state.self())).immutableCopy());
    return new TakenRole(
        nonce.flatMap(record::written),
        nonce.flatMap(any -> others.pool()),
        followers,
        others.own().filter(any -> hasSuccessor),
        promotion.isRequested(),
        this::promoting,
        this::promoted);
  }

  private void promoting() {
    if (!isGuarded() && !lease.isEndless()) {
      throw new RefusedException("no watchdog runs, and another node may take over from this one");
    }
    promotion.request();
  }

  private void promoted() {
    promotedAt = Optional.of(time.nanos());
    notes.succeeds();
    changed.run();
  }

  /** Whether this agent would notice a dead primary. Any thread may call this. */
  Health attendance() {
    return seen.isAnswered(after)
        ? Health.yes("watches the heartbeat lease")
        : Health.no("cannot read the heartbeat lease: " + seen.problem().orElse("no answer yet"));
  }

  /**
   * Answers a primary that cannot reach the store of the heartbeat lease. Any thread may call this.
   *
   * @param nonces by which the primary shows that it knows the lease
   * @return whether this node promises to take nothing for {@code failover-after}
   */
  boolean promise(List<String> nonces) {
    return seen.find(nonces).filter(lease -> node.promise(lease.after())).isPresent();
  }

  /** The agent ends, and the engine goes on, unless the machine is being shut down. */
  void end() {
    if (leads && isShutDown()) {
      handOn();
    } else {
      pause();
    }
  }

  /** As EC2 does with an instance that is stopped or terminated (systemctl(1)). */
  private boolean isShutDown() {
    try {
      return part.run("agent")
          .context()
          .commands()
          .run(Command.of(List.of("systemctl", "is-system-running")).within(LOOK.multipliedBy(5)))
          .output()
          .strip()
          .equals("stopping");
    } catch (EnvironmentException withoutSystemd) {
      return false;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Stops the engine in order, and lets a candidate take over at once. */
  private void handOn() {
    news.say(
        "the machine is shut down: %s is stopped, and a replica takes over".formatted(part.id()));
    CompletableFuture<Boolean> stopped = CompletableFuture.supplyAsync(primary::leave);
    try {
      while (!stopped.isDone()) {
        Duration unused = node.round().join();
        time.sleep(LOOK);
      }
      if (stopped.join()) {
        boolean unused = node.resign().join();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void pause() {
    if (!node.pause().join()) {
      news.say("the other nodes could not be told that the agent ends: one may take over");
    } else if (lease.isEndless()) {
      watchdog.ifPresent(Watchdog::end);
    }
  }
}
