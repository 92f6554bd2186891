package io.ec2cluster.internal.failover;

import io.ec2cluster.internal.agent.rules.NodeSnapshot.Request;
import io.ec2cluster.role.Owner;
import io.ec2cluster.role.RoleRecord;
import io.ec2cluster.role.RoleState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of 2 to 4 nodes, under random faults for 80 seconds and left alone afterwards. What
 * must hold:
 *
 * <ul>
 *   <li>no two nodes accept writes at once, but for 0.3 s after a frozen one has woken;
 *   <li>a primary is there again within three times {@code failover-after} when the faults end;
 *   <li>a takeover loses no commit that was confirmed while commits waited for replicas;
 *   <li>and else no more than {@code failover-lag} and what is written within {@code
 *       failover-after}.
 * </ul>
 *
 * <p>In a world that {@link #heals}, an engine that has died stays down until the real rules bring
 * it back. They also carry out handovers, which must lose nothing. In the end every node has to
 * follow one primary, with failover armed.
 *
 * <p>Times are nanoseconds; data is counted in time of writing.
 */
final class SimulatedCluster {
  static final long SECOND = 1_000_000_000L;
  static final Duration AFTER = Duration.ofSeconds(10);
  static final long LAG = 5 * SECOND;
  static final long FOREVER = Long.MAX_VALUE / 4;

  private static final long THAW = 3 * SECOND / 10;
  private static final long FAULTS_END = 80 * SECOND;
  private static final long END = FAULTS_END + 3 * AFTER.toNanos();

  /** The pause after failed attempts may have grown to 80 s. */
  private static final long HEALED = FAULTS_END + 150 * SECOND;

  private static final double LOST = 0.02;
  private static final double LATE = 0.05;

  /** What is written between two reads of the replicas. */
  private static final long WRITTEN = SECOND / 2;

  /** Places of requests beside the nodes. */
  static final int ZONE = 4;

  static final int LEASES = 5;
  private static final int PLACES = 6;

  /** What chance hardly finds: when, to whom, what, until when. */
  private static final Map<SafetyRule, List<Planned>> RARE =
      Map.of(
          SafetyRule.ENDED,
          List.of(
              new Planned(20, 0, FaultKind.NODE_FREEZES, 50),
              new Planned(45, 1, FaultKind.NODE_DIES, 51.05),
              new Planned(49, 0, FaultKind.CUT_OFF, 60)),
          SafetyRule.ALL_PROMISE,
          List.of(new Planned(20, 0, FaultKind.CUT_OFF, 50)),
          SafetyRule.STILL_FIT,
          List.of(
              new Planned(20, 0, FaultKind.STORES_OUT, 50),
              new Planned(21, 1, FaultKind.ENGINE_FAILED, 52),
              new Planned(45, 0, FaultKind.NODE_DIES, 75)),
          SafetyRule.NAMED_FIRST,
          List.of(
              new Planned(20, 1, FaultKind.NODE_DIES, 40),
              new Planned(42.5, 0, FaultKind.NODE_DIES, 75)),
          SafetyRule.AWAITED_FIRST,
          List.of(
              new Planned(20, 0, FaultKind.NODE_DIES, 75),
              new Planned(30, 1, FaultKind.CUT_OFF, 60),
              new Planned(36, 1, FaultKind.NODE_DIES, 75)));

  /** What can go wrong. */
  enum FaultKind {
    NODE_DIES,
    AGENT_DIES,
    AGENT_RESTARTS,
    NODE_FREEZES,
    AGENT_FREEZES,
    CUT_OFF,
    STORES_OUT,
    ENGINE_FAILED,
    PROMOTED
  }

  /** Requests at which a fault may wait. */
  enum Step {
    HEARTBEAT,
    TAKE_LEASE,
    TAKE_RECORD,
    GIVE_BACK,
    DISARM,
    ARM_LEASE,
    ARM_RECORD
  }

  private record Planned(double when, int node, FaultKind kind, double until) {}

  private record Event(long at, long number, Runnable act) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      int order = Long.compare(at, other.at);
      return order == 0 ? Long.compare(number, other.number) : order;
    }
  }

  final Random random;
  final boolean heals;

  final SimulatedStorage storage;

  /** Whether each node has an Availability Zone of its own. */
  final boolean ownZones;

  /** False for the offers of an earlier release, which have no token. */
  final boolean armsOffers;

  private final Kind plot;

  /** How many replicas each commit waits for. */
  final int replicas;

  /**
   * Which replicas are late; chosen apart, so that the rest of a schedule does not depend on it.
   */
  private final Random late;

  /** How often a replica has given the lease back for a primary that died during a pause. */
  int abandoned;

  final BrokenRules rules;
  final SharedStore<RoleRecord> zone = new SharedStore<>(founded(), PrimaryProtocol::isSameWrite);
  final SharedStore<Heartbeat> leases = new SharedStore<>(Heartbeat.none(), Heartbeat::isSameWrite);
  final List<SimulatedNode> nodes = new ArrayList<>();
  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private final long[][] cut = new long[PLACES][PLACES];
  private final List<String> trace = new ArrayList<>();
  private final List<FaultKind> kinds;
  private Optional<Step> trap;
  private final long trapFrom;
  private long numbers;
  private long now;
  private long stored;
  private long confirmed;
  private long outdatedAt;
  private long overlap;
  private long longest;
  private int takeovers;
  private int handovers;
  private Optional<Long> back = Optional.empty();
  private @Nullable Throwable failure;

  SimulatedCluster(long seed, Optional<SafetyRule> missing) {
    this(seed, missing, missing, missing.map(Kind::of).orElse(Kind.PROTOCOL));
  }

  /** What a schedule is about. */
  enum Kind {
    PROTOCOL,
    /** Nothing happens that a primary should be replaced for. */
    HARMLESS,
    /** The real rules of the agent decide. */
    HEALING,
    /**
     * The same faults as for {@link #PROTOCOL}, with the role in the table, which the primary often
     * loses.
     */
    TABLE,
    /**
     * The table holds the role and is down for good, and replicas die. The primary must never stop.
     */
    OUTAGE,
    /**
     * One node dies for good during a handover, and nothing else goes wrong. No person may be
     * needed.
     */
    DEATH,
    /**
     * The role moves between zone and table, under the faults of {@link #TABLE} or {@link
     * #HEALING}.
     */
    MOVES,
    /** The faults of {@link #PROTOCOL} in either format, and the primary is lost during a pause. */
    PAUSED;

    static Kind of(SafetyRule rule) {
      return switch (rule) {
        case WAIVED, ALL_BUT_ONE -> OUTAGE;
        case WAIVER_ON_DISK, WAIVER_COVERS, SECONDED, SECOND_IS_FREE, STREAM_ENDED -> TABLE;
        case OFFER_TAKEN, OFFER_ARMED, INHERITED, STAY_NAMED, STANDS_BY -> DEATH;
        case PROMOTION_GUARDED, RESTARTED, RESUMED, FOLLOWED, WITHDRAWN, BROUGHT_BACK -> HEALING;
        default -> PROTOCOL;
      };
    }
  }

  /** One with every rule in force. */
  static SimulatedCluster of(Kind kind, long seed) {
    return new SimulatedCluster(seed, Optional.empty(), Optional.empty(), kind);
  }

  /** The faults that are tried against the lack of a rule, with every rule in force. */
  static SimulatedCluster keeping(long seed, SafetyRule rule) {
    return new SimulatedCluster(seed, Optional.empty(), Optional.of(rule), Kind.of(rule));
  }

  private SimulatedCluster(
      long seed, Optional<SafetyRule> missing, Optional<SafetyRule> tried, Kind kind) {
    plot = kind;
    boolean harmless = kind == Kind.HARMLESS || isOrderly();
    heals = kind == Kind.HEALING || kind == Kind.DEATH || (kind == Kind.MOVES && seed % 11 == 0);
    storage =
        new SimulatedStorage(
            this,
            kind == Kind.TABLE
                || kind == Kind.OUTAGE
                || ((heals || kind == Kind.PAUSED) && seed % 3 == 0));
    ownZones = kind == Kind.OUTAGE || seed % 5 > 1;
    random = new Random(seed);
    late = new Random(~seed);
    replicas = Math.max(0, Math.floorMod(seed, 4) - 1);
    rules = new BrokenRules(missing);
    boolean earlierRelease = tried.equals(Optional.of(SafetyRule.OFFER_TAKEN));
    armsOffers =
        !earlierRelease && !rules.lack(SafetyRule.OFFER_ARMED) && (isOrderly() || seed % 7 < 4);
    int size = 2 + random.nextInt(3);
    for (int i = 0; i < size; i++) {
      nodes.add(new SimulatedNode(this, i));
    }
    nodes.forEach(SimulatedNode::start);
    if (heals) {
      nodes.get(0).startAsPrimary(zone.value(), false);
    }
    replicate();
    List<FaultKind> all = new ArrayList<>(Arrays.asList(FaultKind.values()));
    Collections.shuffle(all, random);
    // Few of them meet more often.
    kinds = List.copyOf(all.subList(0, 1 + random.nextInt(4)));
    trap =
        harmless
            ? Optional.empty()
            : Optional.of(Step.values()[random.nextInt(Step.values().length)]);
    trapFrom = between(5, 70);
    switch (kind) {
      case HARMLESS -> planTroubles();
      case OUTAGE -> planOutage();
      case DEATH -> planDeath(earlierRelease);
      case PROTOCOL, HEALING, TABLE, MOVES, PAUSED -> planFaults(tried);
    }
    if (kind == Kind.PAUSED) {
      planPause();
    }
    if (heals && !isOrderly() && random.nextBoolean()) {
      planHandover();
    }
    for (int i = 0; kind == Kind.MOVES && i < 5; i++) {
      at(between(5, 75), storage::move);
    }
    if ((kind == Kind.TABLE || kind == Kind.MOVES) && random.nextBoolean()) {
      at(
          between(10, 20),
          () -> cut(List.of(owner()), new ArrayList<>(List.of(LEASES)), between(60, 78)));
    }
  }

  /** Whether only the planned faults happen, and no message is lost by chance. */
  private boolean isOrderly() {
    return plot == Kind.OUTAGE || plot == Kind.DEATH;
  }

  private boolean isStormy() {
    return now < FAULTS_END && !isOrderly();
  }

  /** Where a takeover has to be seconded, one replica is lost at the same moment. */
  private void planOutage() {
    at(
        between(20, 25),
        () -> {
          cut(nodes, new ArrayList<>(List.of(LEASES)), FOREVER);
          if (leases.value().seconded()) {
            fault(nodes.get(1), FaultKind.NODE_DIES, FOREVER);
          }
        });
    nodes.stream()
        .skip(1)
        .forEach(node -> at(between(65, 80), () -> fault(node, FaultKind.NODE_DIES, FOREVER)));
  }

  /** After the offer of an earlier release, only the old primary may die. */
  private void planDeath(boolean earlierRelease) {
    Supplier<SimulatedNode> victim =
        () -> earlierRelease ? nodes.get(0) : random.nextBoolean() ? owner() : anyNode();
    long begin = between(25, 30);
    at(begin, () -> owner().ask(Request.HANDOVER));
    at(begin + between(0, 20), () -> fault(victim.get(), FaultKind.NODE_DIES, FOREVER));
  }

  private void planPause() {
    long begin = between(10, 20);
    long loss = begin + between(0, 45);
    FaultKind kind = random.nextInt(4) == 0 ? FaultKind.AGENT_DIES : FaultKind.NODE_DIES;
    at(begin, () -> pause(Optional.of(Instant.MAX)));
    if (random.nextBoolean()) {
      at(
          begin + between(0, 6),
          () -> cut(List.of(owner()), new ArrayList<>(List.of(LEASES)), loss));
    }
    at(loss, () -> fault(owner(), kind, between(70, 80)));
    at(loss + between(0, 5), () -> pause(Optional.empty()));
  }

  private void pause(Optional<Instant> until) {
    Heartbeat seen = leases.value();
    log(until.isPresent() ? "failover is paused" : "failover is resumed");
    leases.swap(seen, seen.paused(until, "pause" + now));
  }

  /** Often a fault strikes in the middle of it. */
  private void planHandover() {
    long begin = between(10, 55);
    at(begin, () -> owner().ask(Request.HANDOVER));
    at(begin + between(0, 12), () -> fault(random.nextBoolean() ? owner() : anyNode()));
  }

  /** One after the other: a store is out, a replica dies, an agent is restarted. */
  private void planTroubles() {
    for (double begin = 15; begin < 60; begin += 15) {
      int kind = random.nextInt(3);
      double end = begin + 10;
      at(
          between(begin, begin + 3),
          () -> {
            long until = between(end - 5, end);
            SimulatedNode replica = nodes.get(1 + random.nextInt(nodes.size() - 1));
            switch (kind) {
              case 0 ->
                  cut(nodes, new ArrayList<>(List.of(random.nextBoolean() ? ZONE : LEASES)), until);
              case 1 -> fault(replica, FaultKind.NODE_DIES, until);
              default -> fault(anyNode(), FaultKind.AGENT_RESTARTS, until);
            }
          });
    }
  }

  private static RoleRecord founded() {
    return new RoleRecord(
        SimulatedNode.CLUSTER,
        Optional.empty(),
        Optional.empty(),
        owner(0),
        1,
        "0",
        RoleState.PUBLISHED,
        true,
        Optional.of(SimulatedNode.DATA),
        Instant.EPOCH,
        Optional.of(Instant.EPOCH),
        Optional.empty(),
        Optional.empty(),
        false,
        Optional.empty(),
        Optional.empty(),
        Map.of(),
        OptionalLong.empty());
  }

  static Owner owner(int node) {
    return new Owner("i-" + node, "10.0.0." + node, 5432);
  }

  private void planFaults(Optional<SafetyRule> tried) {
    List<Planned> rare = tried.map(rule -> RARE.getOrDefault(rule, List.of())).orElse(List.of());
    if (rare.isEmpty() && random.nextInt(20) == 0) {
      rare =
          RARE.getOrDefault(
              random.nextBoolean() ? SafetyRule.ENDED : SafetyRule.STILL_FIT, List.of());
    }
    for (Planned fault : rare) {
      at(
          (long) (fault.when() * SECOND),
          () -> fault(nodes.get(fault.node()), fault.kind(), (long) (fault.until() * SECOND)));
    }
    int count = rare.isEmpty() ? 1 + random.nextInt(8) : 0;
    for (int i = 0; i < count; i++) {
      at(between(15, 75), () -> fault(random.nextBoolean() ? owner() : anyNode()));
    }
    if (random.nextDouble() < 0.3 && !heals) {
      SimulatedNode gone = anyNode();
      at(FAULTS_END, () -> gone.halt(true, FOREVER, true));
    }
  }

  /** Runs it to its end: what did not hold, if anything. */
  Optional<Throwable> run() {
    int writers = 0;
    while (failure == null && !events.isEmpty() && events.peek().at() < end(writers)) {
      Event next = events.remove();
      writers = requireOnePrimary(next.at());
      now = next.at();
      try {
        next.act().run();
      } catch (AssertionError broken) {
        failure = broken;
      }
    }
    if (failure == null && writers == 0 && (isOrderly() || isSomebodyLeft())) {
      failure = new AssertionError("no primary: " + zone.value() + ", " + leases.value());
    }
    if (failure == null && heals && !isHealed()) {
      failure = new AssertionError("a person is needed: " + zone.value() + ", " + leases.value());
    }
    return Optional.ofNullable(failure);
  }

  /** An outdated reading is a fault too, so a missing primary gets its time from the last one. */
  private long end(int writers) {
    if (heals) {
      return HEALED;
    }
    return writers == 0 ? END + Math.max(0, outdatedAt - FAULTS_END) : END;
  }

  private boolean isHealed() {
    SimulatedNode owner = owner();
    return owner.isWriting()
        && zone.value().state() == RoleState.PUBLISHED
        && zone.value().token().isPresent()
        && zone.value().invitation().isEmpty()
        && nodes.stream()
            .filter(node -> node != owner && node.agentIsAwake())
            .allMatch(
                node -> node.follows(owner) && leases.value().candidates().contains(node.id()));
  }

  /** Whether a reading of the zone shows the record before. Nothing heals while that goes on. */
  boolean isOutdated() {
    boolean outdated = random.nextInt(20) == 0 && storage.place() == ZONE && (!heals || isStormy());
    outdatedAt = outdated ? now : outdatedAt;
    return outdated;
  }

  /** Now and then while the faults last. */
  boolean isUnlucky() {
    return isStormy() && random.nextDouble() < LATE;
  }

  /** How many accept writes until the next event. */
  private int requireOnePrimary(long next) {
    int count = 0;
    long thawed = 0;
    for (SimulatedNode node : nodes) {
      if (node.isWriting()) {
        count++;
        thawed = Math.max(thawed, node.engineWakes());
      }
    }
    overlap = count > 1 ? overlap + next - now : 0;
    longest = Math.max(longest, overlap);
    if (count > 1 && next > thawed + THAW) {
      failure = new AssertionError("two nodes accept writes: " + writers());
    }
    if (back.isEmpty() && count > 0 && now >= FAULTS_END) {
      back = Optional.of(now - FAULTS_END);
    }
    return count;
  }

  private List<SimulatedNode> writers() {
    return nodes.stream().filter(SimulatedNode::isWriting).toList();
  }

  /** Whether anybody could be the primary without a person's help. */
  private boolean isSomebodyLeft() {
    RoleRecord record = zone.value();
    return nodes.stream()
        .filter(SimulatedNode::agentIsAwake)
        .anyMatch(
            node ->
                record.isOwnedBy(node.id())
                    || (record.token().isPresent()
                        && leases.value().candidates().contains(node.id())
                        && !node.isHeldBack(leases.value())
                        && node.turn(leases.value(), record).join() != TakeoverPriority.NEVER));
  }

  long now() {
    return now;
  }

  int takeovers() {
    return takeovers;
  }

  /** The longest time for which two nodes accepted writes. */
  Duration longest() {
    return Duration.ofNanos(longest);
  }

  /** After what time a primary was there again when the faults had ended. */
  Optional<Duration> back() {
    return back.map(Duration::ofNanos);
  }

  List<String> trace() {
    return trace;
  }

  void log(String text) {
    trace.add(String.format(Locale.ROOT, "%7.2f %s", now / (double) SECOND, text));
  }

  void failed(Throwable error) {
    failure = error;
  }

  int handovers() {
    return handovers;
  }

  /** A node is about to be promoted in a handover, which must lose nothing. */
  void handedOver(SimulatedNode node) {
    handovers++;
    if (node.has() < stored) {
      throw new AssertionError("the handover to " + node + " loses writes");
    }
  }

  void tookOver() {
    takeovers++;
  }

  /** A node begins to accept writes: what it lacks is lost. */
  void accepts(SimulatedNode node) {
    log(node.id() + " accepts writes");
    // During a pause nothing stops a primary that is cut off, but it confirms none of those writes.
    if (abandoned == 0 && stored - node.has() > LAG + AFTER.toNanos()) {
      throw new AssertionError(
          node.id()
              + " lacks writes of "
              + Duration.ofNanos(stored - node.has()).toSeconds()
              + " s");
    }
    if (node.has() < confirmed) {
      throw new AssertionError(node + " lacks confirmed commits");
    }
    stored = node.has();
  }

  // Time and messages.

  void at(long when, Runnable act) {
    events.add(new Event(when, numbers++, act));
  }

  long between(double from, double to) {
    return (long) ((from + (to - from) * random.nextDouble()) * SECOND);
  }

  boolean isCut(int from, int to) {
    return cut[from][to] > now;
  }

  /** A message arrives, soon or late, or never. */
  void send(int from, int to, Runnable arrival) {
    double luck = isStormy() ? random.nextDouble() : 1;
    if (luck > LOST && !isCut(from, to)) {
      at(now + (luck < LATE ? between(0.5, 8) : between(0.005, 0.15)), arrival);
    }
  }

  private void replicate() {
    SimulatedNode owner = owner();
    if (owner.isWriting()) {
      // A successor is replaced only if it writes less than failover-lag while the others turn.
      owner.adds(plot == Kind.DEATH ? WRITTEN / 2 : WRITTEN);
      stored = owner.has();
      nodes.stream()
          .filter(node -> replicas == 0 || late.nextInt(3) > 0)
          .forEach(node -> node.receives(owner));
      if (replicas > 0 && !confirmsUnsafely(owner)) {
        confirmed = Math.max(confirmed, owner.copied());
      }
    }
    at(now + SECOND / 2, this::replicate);
  }

  /**
   * The limit in docs/guarantees.md. With the role in the zone no candidate stops streaming, so one
   * that is not promoted still acknowledges the commits of a primary that has thawed too late.
   */
  private boolean confirmsUnsafely(SimulatedNode owner) {
    return !storage.itemHasRole()
        && nodes.size() > 2
        && now <= owner.engineWakes() + THAW
        && !owner.hasWriteLease();
  }

  // Faults.

  private SimulatedNode owner() {
    for (SimulatedNode node : nodes) {
      if (zone.value().isOwnedBy(node.id())) {
        return node;
      }
    }
    throw new AssertionError("nobody owns the record");
  }

  private SimulatedNode anyNode() {
    return nodes.get(random.nextInt(nodes.size()));
  }

  /** A node is about to send a request: a fault may have waited for that. */
  void onStep(Step step, SimulatedNode node) {
    if (trap.equals(Optional.of(step)) && now > trapFrom && now < FAULTS_END - 5 * SECOND) {
      trap = Optional.empty();
      at(now + (random.nextBoolean() ? 0 : between(0, 0.4)), () -> fault(node));
    }
  }

  private void fault(SimulatedNode node) {
    FaultKind kind = kinds.get(random.nextInt(kinds.size()));
    long until = now + (long) (Math.exp(-1 + 5 * random.nextDouble()) * SECOND);
    fault(node, kind, Math.min(FAULTS_END - between(0, 3), until));
  }

  private void fault(SimulatedNode node, FaultKind kind, long until) {
    log(
        String.format(
            Locale.ROOT, "fault: %s, %s until %.2f", node.id(), kind, until / (double) SECOND));
    switch (kind) {
      case NODE_DIES -> node.halt(true, until, true);
      case AGENT_DIES -> node.halt(false, until, true);
      case AGENT_RESTARTS -> node.restart(until);
      case NODE_FREEZES -> node.halt(true, until, false);
      case AGENT_FREEZES -> node.halt(false, until, false);
      case CUT_OFF -> cut(List.of(node), places(node), until);
      case STORES_OUT -> cut(nodes, new ArrayList<>(List.of(ZONE, LEASES)), until);
      case ENGINE_FAILED -> node.failUntil(until);
      case PROMOTED -> {
        if (heals) {
          node.kill("crashes, and no person comes");
        } else {
          promote(node, until);
        }
      }
    }
  }

  private List<Integer> places(SimulatedNode node) {
    List<Integer> places = new ArrayList<>(List.of(ZONE, LEASES));
    nodes.stream().filter(other -> other != node).forEach(other -> places.add(other.place()));
    return places;
  }

  /** Some of the places cannot be reached; they may still be heard. */
  private void cut(List<SimulatedNode> from, List<Integer> places, long until) {
    Collections.shuffle(places, random);
    for (int place : places.subList(0, 1 + random.nextInt(places.size()))) {
      for (SimulatedNode node : from) {
        cut[place][node.place()] = until;
        cut[node.place()][place] = random.nextBoolean() ? until : 0;
      }
    }
  }

  /** By a person, who switches the owner off. */
  private void promote(SimulatedNode node, long until) {
    SimulatedNode owner = owner();
    if (node == owner || !node.agentIsAwake()) {
      return;
    }
    owner.halt(true, until, true);
    RoleRecord found = zone.value();
    Optional<RoleRecord> next = node.promotion(found);
    if (next.isPresent()) {
      zone.swap(found, node.asWritten(found, next.get()));
      stored = node.has();
      confirmed = Math.min(confirmed, stored);
      node.onPromoted();
    }
  }
}
