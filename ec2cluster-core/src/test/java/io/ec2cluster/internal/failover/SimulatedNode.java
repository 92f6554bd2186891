package io.ec2cluster.internal.failover;

import com.google.common.collect.Sets;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.internal.agent.rules.NodeSnapshot;
import io.ec2cluster.internal.agent.rules.ServerState;
import io.ec2cluster.internal.failover.SimulatedCluster.Step;
import io.ec2cluster.role.Candidate;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.role.PromotionVerdict;
import io.ec2cluster.role.Role;
import io.ec2cluster.role.RoleNames;
import io.ec2cluster.role.RoleRecord;
import io.ec2cluster.role.RoleState;
import io.ec2cluster.role.RoleTransfer;
import io.ec2cluster.role.RoleView;
import io.ec2cluster.spi.Position;
import io.ec2cluster.spi.Standing;
import io.ec2cluster.testing.FakeHostedZone;
import io.ec2cluster.testing.FakeTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * A node: the real classes as its agent, and an engine with its watchdog. Both are processes, which
 * may be frozen or die; a process of an earlier life does nothing more.
 */
final class SimulatedNode implements HeartbeatStore, Peers, PrimaryEngine, SynchronousCommits {
  static final String CLUSTER = "maindb";
  static final String DATA = "data-1";

  private static final RoleNames NAMES =
      new RoleNames(
          DnsName.of("primary.example.com"),
          Optional.empty(),
          Duration.ofSeconds(60),
          Duration.ofSeconds(60));
  private static final FakeHostedZone UNUSED = FakeHostedZone.of("example.com");
  private static final FakeTime WALL = new FakeTime();

  /** For one request. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private static final Duration WATCHDOG = Duration.ofMillis(250);
  private static final Duration KILL = Duration.ofMillis(40);
  private static final Duration THINKING = Duration.ofMillis(1);
  private static final Duration PROBE_INTERVAL = Duration.ofMillis(100);

  /** Until a change of whom commits wait for is given up. */
  private static final int PROBES = 50;

  private final SimulatedCluster world;
  private final int place;
  private final String id;
  private final double speed;
  private final FailoverContext context;
  private final RoleTransfer transfer;
  private final LiveProcess agent = new LiveProcess();
  private final LiveProcess engine = new LiveProcess();
  private final WaiversInMemory waivers = new WaiversInMemory();
  private final Map<String, Long> attended = new HashMap<>();
  private BrokenRules.Lease writes;
  private PrimaryState state;
  private Optional<PrimaryState.Saved> saved = Optional.empty();
  private FailoverNode node;
  private boolean runs;
  private boolean accepts;
  private long begins;
  private long has;

  /** Which primary's data it has, by the epoch. */
  private long timeline = 1;

  private long next;
  private long promotedAt;
  private long failedUntil;
  private long offUntil;

  /** The replicas that commits wait for, as the engine's settings say. */
  private Set<String> awaited = Set.of();

  /** Empty where the engine needs no rules: it is a replica whenever it is not the primary. */
  private Optional<SimulatedRules> rules = Optional.empty();

  private boolean crashed;
  private boolean stopped;
  private Role madeFor;

  /** The node that it takes for its primary, where rules decide. */
  private String primary = SimulatedCluster.owner(0).instanceId();

  /**
   * Whether the engine was started as the primary without a watchdog, which {@code init} may do.
   */
  private boolean unguarded;

  private boolean fenced;
  private Optional<Heartbeat> heartbeat = Optional.empty();
  private long heard;
  private Optional<Heartbeat> streamEnded = Optional.empty();

  /** By the table's last answer. */
  private boolean holdsRole;

  private Optional<Supplier<CompletableFuture<Duration>>> offer = Optional.empty();

  /** The epoch in its state directory. */
  long noted = 1;

  /** The notes of a planned stop and of a demotion, which outlast its agent. */
  boolean stopNoted;

  boolean demoted;

  /** When it last tried to write the role record, by its clock. */
  long written;

  SimulatedNode(SimulatedCluster world, int place) {
    this.world = world;
    this.place = place;
    this.holdsRole = world.storage.itemHasRole();
    this.madeFor = place == 0 ? Role.PRIMARY : Role.REPLICA;
    this.id = SimulatedCluster.owner(place).instanceId();
    this.speed = 0.99 + 0.02 * world.random.nextDouble();
    this.context =
        new FailoverContext(
            id,
            SimulatedCluster.AFTER,
            this,
            new Records(),
            this,
            this,
            this,
            waivers,
            this::clock,
            () -> Instant.EPOCH,
            this::nonce);
    this.transfer =
        new RoleTransfer(
            UNUSED,
            NAMES,
            new Candidate(
                CLUSTER,
                Optional.empty(),
                Optional.empty(),
                SimulatedCluster.owner(place),
                SimulatedCluster.owner(place).address(),
                Set.of(),
                new NodeData(
                    NodeData.Kind.PRESENT, Optional.of(DATA), Optional.of(Role.REPLICA), "data"),
                0),
            WALL,
            world.random);
    this.writes = world.rules.writeLease(this::clock);
    this.state = new PrimaryState(writes, saved, latest -> saved = latest);
    this.node = world.rules.node(context, state);
  }

  /** A process may be frozen or dead until a moment. */
  private final class LiveProcess {
    private int life;
    private long wakes;

    boolean isAwake() {
      return wakes <= world.now();
    }

    /** Acts in this life, once it is awake; after a thaw it may take its time. */
    Runnable later(Runnable act) {
      int begun = life;
      return () -> act(begun, act);
    }

    private void act(int begun, Runnable act) {
      if (life != begun) {
        return;
      }
      if (isAwake()) {
        act.run();
      } else {
        world.at(wakes + world.between(0, 0.25), () -> act(begun, act));
      }
    }

    void after(Duration pause, Runnable act) {
      world.at(world.now() + (long) (pause.toNanos() / speed), later(act));
    }
  }

  long clock() {
    return (long) (world.now() * speed);
  }

  String nonce() {
    return Long.toHexString(world.random.nextLong());
  }

  String id() {
    return id;
  }

  int place() {
    return place;
  }

  long has() {
    return has;
  }

  long engineWakes() {
    return engine.wakes;
  }

  boolean isWriting() {
    return accepts && engine.isAwake();
  }

  boolean hasWriteLease() {
    return writes.letsWrite(clock());
  }

  boolean agentIsAwake() {
    return agent.isAwake();
  }

  @Override
  public String toString() {
    return id;
  }

  // Its agent.

  void start() {
    rules = world.heals ? Optional.of(new SimulatedRules(world, this)) : Optional.empty();
    rules.ifPresent(SimulatedRules::start);
    agent.after(Duration.ZERO, this::round);
  }

  /** Has the lease loop take an offered role between two of its rounds. */
  CompletableFuture<Boolean> takeOffer(RoleRecord offered) {
    CompletableFuture<Boolean> taken = new CompletableFuture<>();
    offer =
        Optional.of(
            () -> node.takeOffer(offered).thenAccept(taken::complete).thenApply(any -> THINKING));
    return taken;
  }

  /** Has the lease loop end its heartbeats, because the role is offered. */
  void retire() {
    offer =
        Optional.of(
            () -> {
              node.onRoleGivenUp();
              return CompletableFuture.completedFuture(THINKING);
            });
  }

  private CompletableFuture<Duration> nextRound() {
    Supplier<CompletableFuture<Duration>> due = offer.orElse(node::round);
    offer = Optional.empty();
    return due.get();
  }

  /** As {@code FailoverLoop.standsBy} does. */
  private boolean standsBy() {
    return stopped
        && (stopNoted || demoted)
        && !world.rules.lack(SafetyRule.STANDS_BY)
        && world.leases.value().handedOver().isPresent()
        && world.leases.value().candidates().contains(id);
  }

  private void round() {
    if (rules.isPresent() && node.role().isEmpty()) {
      rules.get().cancelsPromotion();
      if (!rules.get().takesPart() && offer.isEmpty() && !standsBy()) {
        agent.after(TIMEOUT, this::round);
        return;
      }
    }
    CompletableFuture<Duration> unused =
        nextRound()
            .whenComplete(
                (pause, error) -> {
                  if (error == null) {
                    agent.after(pause, this::round);
                  } else {
                    world.failed(error);
                  }
                });
  }

  /** Freezes or kills its agent, or all of it. */
  void halt(boolean all, long until, boolean dies) {
    stop(agent, until, dies);
    if (all) {
      stop(engine, until, dies);
    }
    if (!dies) {
      return;
    }
    if (all) {
      if (world.rules.lack(SafetyRule.WAIVER_ON_DISK)) {
        waivers.given.clear();
      }
      offUntil = Math.max(offUntil, until);
      // What /run held is gone.
      saved = Optional.empty();
      runs = false;
      accepts = false;
      crashed = world.heals && !stopped;
      fenced = false;
      writes = world.rules.writeLease(this::clock);
    }
    attended.clear();
    offer = Optional.empty();
    state = new PrimaryState(writes, saved, latest -> saved = latest);
    node = world.rules.node(context, state);
    start();
  }

  /** Its agent ends in order, and another one begins. */
  void restart(long until) {
    if (!agent.isAwake()) {
      return;
    }
    stop(agent, world.now(), true);
    CompletableFuture<Boolean> unused =
        node.onAgentExit().whenComplete((any, error) -> halt(false, until, true));
  }

  private static void stop(LiveProcess process, long until, boolean dies) {
    process.wakes = Math.max(process.wakes, until);
    process.life += dies ? 1 : 0;
  }

  void failUntil(long until) {
    failedUntil = until;
  }

  void onPromoted() {
    node.onPromoted();
  }

  // What the rules see and do.

  void after(Duration pause, Runnable act) {
    agent.after(pause, act);
  }

  RoleRecordStore records() {
    return context.records();
  }

  /** Replaces the role record, and reports whether that is confirmed. */
  CompletableFuture<Boolean> writes(RoleRecord seen, RoleRecord next) {
    return askRecord(() -> Optional.of(world.zone.swap(seen, next)))
        .thenApply(
            now -> now.filter(stored -> PrimaryProtocol.isSameWrite(stored, next)).isPresent());
  }

  void onRecord(RoleRecord record) {
    node.onRecord(record);
    if (record.isOwnedBy(id) && record.state() == RoleState.PUBLISHED) {
      node.onPromoted();
    }
  }

  NodeSnapshot.Lease failover() {
    return new NodeSnapshot.Lease(node.role(), node.candidates().size(), heartbeat, heard, false);
  }

  ServerState state() {
    if (stopped) {
      return ServerState.STOPPED;
    }
    return crashed ? ServerState.CRASHED : runs ? ServerState.PRIMARY : ServerState.REPLICA;
  }

  Role madeFor() {
    return madeFor;
  }

  boolean isFenced() {
    return crashed && fenced;
  }

  /** Whether it is a replica that receives the changes of a primary. */
  boolean streams() {
    return state() == ServerState.REPLICA && find(primary).runs && find(primary).isConnected(this);
  }

  boolean follows(SimulatedNode owner) {
    return !world.heals || (state() == ServerState.REPLICA && primary.equals(owner.id));
  }

  /** Turns to the published primary, if that answers. Its own data is rewound if need be. */
  boolean follow(RoleRecord record) {
    SimulatedNode owner = find(record.owner().instanceId());
    if (record.state() != RoleState.PUBLISHED || !owner.isWriting() || !isConnected(owner)) {
      return false;
    }
    madeFor = Role.REPLICA;
    primary = owner.id;
    startAsReplica();
    receives(owner);
    return true;
  }

  void ask(NodeSnapshot.Request request) {
    rules.ifPresent(decides -> decides.ask(request));
  }

  /** Calls another node's agent for a handover. */
  void call(String candidate) {
    SimulatedNode other = find(candidate);
    world.send(place, other.place, () -> other.rules.ifPresent(SimulatedRules::onCall));
  }

  /** Its replicas get the rest of its data, if they are connected. */
  void stopInOrder() {
    stopNoted = true;
    world.nodes.forEach(other -> other.receives(this));
    kill("stops in order");
    crashed = false;
    stopped = true;
  }

  boolean hasSentAllTo(String candidate) {
    return find(candidate).copies(this) == has;
  }

  void startAsReplica() {
    stopped = false;
    crashed = false;
    fenced = false;
  }

  void startAsPrimary(RoleRecord record, boolean guarded) {
    madeFor = Role.PRIMARY;
    crashed = false;
    stopped = false;
    unguarded = !guarded;
    begin(record);
  }

  void kill(String how) {
    engine.life++;
    runs = false;
    accepts = false;
    crashed = world.heals && !stopped;
    world.log(id + " " + how);
  }

  // Its engine.

  @Override
  public Optional<TakeoverCause> illness() {
    boolean down = crashed && node.role().filter(role -> role.previous().isEmpty()).isPresent();
    return Optional.of(TakeoverCause.HUNG).filter(any -> isFailed() || down);
  }

  private boolean isFailed() {
    return failedUntil > world.now();
  }

  @Override
  public void run(RoleRecord record) {
    rules.ifPresentOrElse(decides -> decides.ordersPromotion(record), () -> begin(record));
  }

  private void begin(RoleRecord record) {
    if (!runs) {
      runs = true;
      begins = clock() + world.between(0.3, 4);
      if (next != record.epoch()) {
        // It is promoted.
        next = record.epoch();
        awaited = world.rules.lack(SafetyRule.AWAITED_FIRST) ? Set.of() : state.named();
      }
      engine.after(Duration.ZERO, this::watch);
    }
  }

  @Override
  public CompletableFuture<Boolean> stopped(TakeoverCause cause) {
    CompletableFuture<Boolean> stopped = new CompletableFuture<>();
    awaitEnd(stopped);
    return stopped;
  }

  private void awaitEnd(CompletableFuture<Boolean> stopped) {
    if (runs) {
      agent.after(PROBE_INTERVAL, () -> awaitEnd(stopped));
    } else {
      stopped.complete(true);
    }
  }

  /** The watchdog checks four times a second. */
  private void watch() {
    boolean sleeps = world.rules.lack(SafetyRule.WATCHDOG) && !agent.isAwake();
    unguarded &= !writes.letsWrite(clock());
    if (!writes.letsWrite(clock()) && !sleeps && !unguarded) {
      engine.after(KILL, this::killed);
      return;
    }
    if (!accepts && clock() >= begins) {
      accepts = true;
      promotedAt = timeline == next ? promotedAt : has;
      timeline = next;
      world.accepts(this);
    }
    engine.after(WATCHDOG, this::watch);
  }

  private void killed() {
    fenced = true;
    kill("is stopped by its watchdog");
  }

  void adds(long more) {
    has += more;
  }

  // For whom its commits wait.

  @Override
  public int replicas() {
    return world.replicas;
  }

  @Override
  public CompletableFuture<Boolean> await(Set<String> instanceIds) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    agent.after(
        PROBE_INTERVAL,
        () -> {
          if (engine.isAwake()) {
            awaited = instanceIds;
            long all = has;
            awaitCopies(all, PROBES, done);
          } else {
            done.complete(false);
          }
        });
    return done;
  }

  private void awaitCopies(long all, int probes, CompletableFuture<Boolean> done) {
    boolean enough = copied() >= all || world.rules.lack(SafetyRule.CAUGHT_UP);
    if (enough || probes == 0) {
      done.complete(enough);
    } else {
      agent.after(PROBE_INTERVAL, () -> awaitCopies(all, probes - 1, done));
    }
  }

  /** How far its commits are confirmed: as many replicas as they wait for have them. */
  long copied() {
    int count = Math.min(world.replicas, awaited.size());
    return count == 0
        ? has
        : awaited.stream()
            .map(id -> find(id).copies(this))
            .sorted(Comparator.reverseOrder())
            .skip(count - 1L)
            .findFirst()
            .orElseThrow();
  }

  private long copies(SimulatedNode owner) {
    return timeline == owner.timeline ? Math.min(has, owner.has) : 0;
  }

  void receives(SimulatedNode owner) {
    if (owner.isConnected(this) && !runs && !isFailed() && follows(owner)) {
      timeline = owner.timeline;
      has = owner.has;
    }
  }

  private boolean isConnected(SimulatedNode other) {
    return other != this
        && other.engine.isAwake()
        && !other.state().isDown()
        && !world.isCut(place, other.place);
  }

  // The other nodes.

  @Override
  public Set<String> fit() {
    Set<String> fit = new LinkedHashSet<>();
    for (SimulatedNode other : world.nodes) {
      if (!stopped
          && isConnected(other)
          && other.follows(this)
          && has - other.copies(this) <= SimulatedCluster.LAG) {
        fit.add(other.id);
      }
    }
    return fit.isEmpty() || isPromoting() ? kept() : fit;
  }

  private boolean isPromoting() {
    return world.heals && !accepts && node.role().flatMap(RoleRecord::previous).isPresent();
  }

  /** As {@code AbsentCandidates} does. */
  private Set<String> kept() {
    boolean turning = accepts && has - promotedAt <= SimulatedCluster.LAG;
    return world.heals
            && (stopNoted || isPromoting() || turning)
            && !world.rules.lack(SafetyRule.STAY_NAMED)
        ? state.heartbeat().map(Heartbeat::candidates).orElse(Set.of())
        : Set.of();
  }

  @Override
  public Set<String> attending(Set<String> instanceIds) {
    if (timeline != next) {
      // It is being promoted.
      return instanceIds;
    }
    instanceIds.stream()
        .map(this::find)
        .filter(other -> other.agentIsAwake() && !world.isCut(place, other.place))
        .forEach(other -> attended.put(other.id, world.now()));
    attended.values().removeIf(moment -> world.now() - moment > SimulatedCluster.AFTER.toNanos());
    return Sets.intersection(instanceIds, attended.keySet()).immutableCopy();
  }

  @Override
  public Map<String, String> addresses() {
    return Map.of();
  }

  @Override
  public Optional<Position> minimumPosition() {
    return Optional.empty();
  }

  @Override
  public Optional<Set<String>> connected() {
    return Optional.of(
        world.nodes.stream()
            .filter(other -> isConnected(other) && other.follows(this))
            .map(SimulatedNode::id)
            .collect(Collectors.toCollection(LinkedHashSet::new)));
  }

  @Override
  public boolean areCaughtUp(Set<String> instanceIds) {
    return world.rules.lack(SafetyRule.STILL_FIT)
        || instanceIds.stream().allMatch(other -> has - find(other).has <= SimulatedCluster.LAG);
  }

  /** Only candidates answer: safety must not depend on reaching the old primary. */
  @Override
  public CompletableFuture<TakeoverPriority> turn(Heartbeat heartbeat, RoleRecord record) {
    Map<String, Standing> answers = new HashMap<>();
    for (SimulatedNode other : world.nodes) {
      if (heartbeat.candidates().contains(other.id) && isConnected(other)) {
        answers.put(
            other.id,
            other.standing(
                world.rules.lack(SafetyRule.NONE_HAS_MORE)
                    ? new Position(0, 0, "")
                    : other.position()));
      }
    }
    return CompletableFuture.completedFuture(
        Turns.of(
            world.rules.judged(heartbeat),
            id,
            standsBy() && madeFor == Role.PRIMARY
                ? Standings.of(Role.PRIMARY, position(), Optional.empty())
                : standing(position()),
            record.owner().instanceId(),
            answers,
            Set.of()));
  }

  private Standing standing(Position position) {
    if (state().isDown()) {
      return Standing.silent("it does not run");
    }
    return Standings.of(
        runs ? Role.PRIMARY : Role.REPLICA,
        position,
        isFailed() ? Optional.of("it has failed") : Optional.empty());
  }

  Position position() {
    return new Position(timeline, has, "");
  }

  private SimulatedNode find(String other) {
    return world.nodes.stream().filter(one -> one.id.equals(other)).findFirst().orElseThrow();
  }

  @Override
  public CompletableFuture<Boolean> promise(String instanceId, Heartbeat heartbeat) {
    return askAgent(instanceId, other -> other.promise(heartbeat.ttl()));
  }

  @Override
  public CompletableFuture<Boolean> waive(String instanceId, Waiver waiver) {
    return askAgent(instanceId, other -> other.waive(waiver));
  }

  @Override
  public CompletableFuture<Boolean> approvesTakeover(String instanceId, Heartbeat heartbeat) {
    return askAgent(instanceId, other -> other.approvesTakeover(heartbeat));
  }

  @Override
  public boolean stopStreaming(Heartbeat heartbeat) {
    streamEnded = Optional.of(heartbeat).filter(any -> !world.rules.lack(SafetyRule.STREAM_ENDED));
    return true;
  }

  /** Whether it could confirm a commit that its successor lacks, if it woke up now. */
  private boolean couldConfirmWithout(String successor, Heartbeat last) {
    return accepts
        && awaited.stream()
                .filter(
                    other -> !other.equals(successor) && !last.isStoredAs(find(other).streamEnded))
                .count()
            >= world.replicas;
  }

  @Override
  public boolean areInOwnZones(Set<String> instanceIds) {
    return world.ownZones;
  }

  @Override
  public boolean holdsRole() {
    return holdsRole;
  }

  /** Whether its own waiver, or the lack of a second, keeps it from taking over. */
  boolean isHeldBack(Heartbeat heartbeat) {
    return waivers.cover(heartbeat)
        || (heartbeat.seconded()
            && heartbeat.candidates().stream()
                .map(this::find)
                .noneMatch(
                    other ->
                        other != this && other.agentIsAwake() && !other.waivers.cover(heartbeat)));
  }

  private CompletableFuture<Boolean> askAgent(String instanceId, Predicate<FailoverNode> question) {
    SimulatedNode other = find(instanceId);
    return ask(other.place, other::agentIsAwake, () -> Optional.of(question.test(other.node)))
        .thenApply(answer -> answer.orElse(false));
  }

  @Override
  public OwnerLife lifeOf(RoleRecord record) {
    return find(record.owner().instanceId()).offUntil > world.now()
        ? OwnerLife.STOPPED
        : OwnerLife.NOT_PROVEN;
  }

  // The stores.

  @Override
  public CompletableFuture<Optional<Heartbeat>> read() {
    return askTable(() -> Optional.of(world.leases.value()))
        .thenApply(
            now -> {
              if (now.isPresent() && heartbeat.filter(now.get()::isSameWrite).isEmpty()) {
                heartbeat = now;
                heard = clock();
              }
              return now;
            });
  }

  @Override
  public CompletableFuture<Optional<Heartbeat>> replace(Heartbeat seen, Heartbeat next) {
    if (next.holder().isEmpty() && !seen.isHeldBy(id)) {
      world.abandoned++;
    }
    Step step =
        next.holder().isEmpty()
            ? Step.GIVE_BACK
            : next.token() == seen.token()
                ? Step.HEARTBEAT
                : next.candidates().isEmpty() ? Step.ARM_LEASE : Step.TAKE_LEASE;
    if (step == Step.TAKE_LEASE
        && seen.needsEndedStreams()
        && seen.isSameWrite(world.leases.value())
        && find(seen.holder().orElseThrow()).couldConfirmWithout(id, seen)) {
      world.failed(new AssertionError("the old primary can still confirm commits"));
    }
    return write(step, this::askTable, () -> world.leases.swap(seen, next));
  }

  /** The role record, which a read may show as it was before. */
  private final class Records implements RoleRecordStore {
    @Override
    public CompletableFuture<Optional<RoleRecord>> read() {
      return askRecord(
          () -> Optional.of(world.isOutdated() ? world.zone.before() : world.zone.value()));
    }

    @Override
    public CompletableFuture<Optional<RoleRecord>> replace(RoleRecord seen, RoleRecord next) {
      Step step =
          next.token().isEmpty()
              ? Step.DISARM
              : next.epoch() == seen.epoch() ? Step.ARM_RECORD : Step.TAKE_RECORD;
      RoleRecord stored = asWritten(seen, next);
      written = clock();
      return write(
          step,
          SimulatedNode.this::askRecord,
          () -> {
            boolean before = PrimaryProtocol.isSameWrite(world.zone.value(), next);
            RoleRecord now = world.zone.swap(seen, stored);
            if (!before && PrimaryProtocol.isSameWrite(now, next)) {
              world.log(id + ": " + step + " " + next.token());
              if (step == Step.TAKE_RECORD) {
                world.tookOver();
              }
            }
            return now;
          });
    }

    @Override
    public Optional<RoleRecord> promotion(RoleRecord found) {
      return SimulatedNode.this.promotion(found);
    }
  }

  /** It may freeze between thinking and acting. */
  private <T> CompletableFuture<Optional<T>> write(
      Step step,
      Function<Supplier<Optional<T>>, CompletableFuture<Optional<T>>> store,
      Supplier<T> act) {
    world.onStep(step, this);
    CompletableFuture<Boolean> thought = new CompletableFuture<>();
    agent.after(THINKING, () -> thought.complete(true));
    return thought.thenCompose(any -> store.apply(() -> Optional.of(act.get())));
  }

  private <T> CompletableFuture<Optional<T>> askRecord(Supplier<Optional<T>> act) {
    int there = world.storage.place();
    return ask(there, () -> world.storage.serves(this, there), act);
  }

  private <T> CompletableFuture<Optional<T>> askTable(Supplier<Optional<T>> act) {
    return ask(
            SimulatedCluster.LEASES,
            () -> true,
            () -> act.get().map(lease -> Map.entry(lease, world.storage.itemHasRole())))
        .thenApply(
            answer -> {
              holdsRole = answer.map(Map.Entry::getValue).orElse(holdsRole);
              return answer.map(Map.Entry::getKey);
            });
  }

  /** A request, whose answer is waited for for a second. */
  private <T> CompletableFuture<Optional<T>> ask(
      int there, BooleanSupplier isAwake, Supplier<Optional<T>> act) {
    Request<T> request = new Request<>();
    agent.after(TIMEOUT, request);
    Runnable answered = agent.later(request);
    world.send(
        place,
        there,
        () -> {
          if (isAwake.getAsBoolean()) {
            Optional<T> answer = act.get();
            world.send(
                there,
                place,
                () -> {
                  request.answer = answer;
                  answered.run();
                });
          }
        });
    return request.future;
  }

  /** Completes with what has arrived by then, also while the process was frozen. */
  private static final class Request<T> implements Runnable {
    private final CompletableFuture<Optional<T>> future = new CompletableFuture<>();
    private Optional<T> answer = Optional.empty();

    @Override
    public void run() {
      boolean unused = future.complete(answer);
    }
  }

  RoleRecord asWritten(RoleRecord seen, RoleRecord next) {
    return world.rules.lack(SafetyRule.NO_TOKEN) && next.token().isEmpty()
        ? next.rewritten(next.nonce(), seen.token())
        : next;
  }

  Optional<RoleRecord> promotion(RoleRecord found) {
    PromotionVerdict verdict =
        transfer.judge(new RoleView(Optional.empty(), Optional.of(found), List.of()));
    return verdict instanceof PromotionVerdict.Allowed allowed
        ? Optional.of(allowed.next())
        : Optional.empty();
  }
}
