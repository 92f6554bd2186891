package io.ec2cluster.internal.primary.failover;

import static io.ec2cluster.internal.agent.rules.MadeUpRecords.claimedBy;
import static io.ec2cluster.internal.agent.rules.MadeUpRecords.publishedBy;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.spi.Position;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** The real protocol of node i-1, with stores, peers and an engine that a test controls. */
final class ScriptedNode implements HeartbeatStore, Peers, PrimaryEngine, SynchronousCommits {
  static final Duration AFTER = ofSeconds(10);

  /** What happens to the requests to a store. */
  enum Fault {
    NONE,
    /** Reads fail too. */
    UNREACHABLE,
    WRITE_LOST,
    ANSWER_LOST
  }

  final WriteLease writes = new WriteLease();

  Heartbeat heartbeat = Heartbeat.none();
  Fault leaseFault = Fault.NONE;
  Runnable beforeLeaseWrite = () -> {};

  RoleRecord record = publishedBy("i-1", 1);
  Fault recordFault = Fault.NONE;
  Runnable beforeRecordWrite = () -> {};
  int recordReads;
  int recordWrites;
  boolean promotionAllowed = true;

  Set<String> fit = Set.of();
  Set<String> withoutAgent = Set.of();
  Set<String> promising = Set.of();
  Set<String> waiving = Set.of();
  Set<String> seconding = Set.of();
  Runnable whileAsking = () -> {};
  final WaiversInMemory waivers = new WaiversInMemory();
  boolean streamEnds = true;
  boolean holdsRole = true;
  boolean ownZones;
  OwnerLife life = OwnerLife.NOT_PROVEN;
  boolean caughtUp = true;
  Optional<Position> minimumPosition = Optional.empty();
  TakeoverPriority priority = TakeoverPriority.FIRST;
  Runnable whileComparing = () -> {};

  Optional<TakeoverCause> illness = Optional.empty();
  boolean published;
  BooleanSupplier stops = () -> true;
  int replicas;
  boolean stopped;
  boolean knowsReplicas = true;
  CompletableFuture<Boolean> synchronised = completedFuture(true);
  final List<Set<String>> awaited = new ArrayList<>();

  private long now;
  private int nonces;
  private Optional<PrimaryState.Saved> saved = Optional.empty();
  private FailoverNode protocol = start();

  /** The primary, whose last heartbeat has just named these candidates. */
  static ScriptedNode primary(String... candidates) {
    ScriptedNode node = new ScriptedNode();
    node.fit = Set.of(candidates);
    node.round();
    node.round();
    return node;
  }

  /** A replica that has just seen the last heartbeat of i-2. */
  static ScriptedNode replica(int answers, String... candidates) {
    ScriptedNode node = new ScriptedNode();
    node.record = publishedBy("i-2", 1).rewritten("armed", OptionalLong.of(1));
    node.heartbeat = MadeUpHeartbeats.of("i-2", answers, candidates);
    node.round();
    return node;
  }

  private FailoverNode start() {
    return new FailoverNode(
        new FailoverContext(
            "i-1",
            AFTER,
            this,
            new Records(),
            this,
            this,
            this,
            waivers,
            () -> now,
            () -> Instant.EPOCH.plusNanos(now),
            () -> "n" + ++nonces),
        new PrimaryState(writes, saved, latest -> saved = latest));
  }

  FailoverNode protocol() {
    return protocol;
  }

  /** Only the write lease and the saved state outlive an agent. */
  void restartAgent() {
    protocol = start();
  }

  void round() {
    var _ = protocol.round();
  }

  /** One round after each second. */
  void runFor(int seconds) {
    for (int second = 0; second < seconds; second++) {
      pass(1);
      round();
    }
  }

  void pass(int seconds) {
    now += ofSeconds(seconds).toNanos();
  }

  void cutOff() {
    leaseFault = Fault.UNREACHABLE;
    recordFault = Fault.UNREACHABLE;
  }

  boolean acceptsWrites() {
    return writes.lasts(now);
  }

  boolean hasEndlessLease() {
    return acceptsWrites() && left().isEmpty();
  }

  Optional<Duration> left() {
    return writes.left(now);
  }

  private static <T> Optional<T> answer(boolean arrives, T value) {
    return arrives ? Optional.of(value) : Optional.empty();
  }

  private static boolean isWritten(Fault fault) {
    return fault == Fault.NONE || fault == Fault.ANSWER_LOST;
  }

  @Override
  public Optional<Heartbeat> read() {
    return answer(leaseFault != Fault.UNREACHABLE, heartbeat);
  }

  @Override
  public Optional<Heartbeat> replace(Heartbeat seen, Heartbeat next) {
    beforeLeaseWrite.run();
    if (isWritten(leaseFault) && heartbeat.nonce().equals(seen.nonce())) {
      heartbeat = next;
    }
    return answer(leaseFault == Fault.NONE, heartbeat);
  }

  private final class Records implements RoleRecordStore {
    @Override
    public Optional<RoleRecord> read() {
      recordReads++;
      return answer(recordFault != Fault.UNREACHABLE, record);
    }

    @Override
    public Optional<RoleRecord> replace(RoleRecord seen, RoleRecord next) {
      assertThat(++recordWrites).as("writes of the role record").isLessThan(100);
      beforeRecordWrite.run();
      if (isWritten(recordFault) && record.nonce().equals(seen.nonce())) {
        record = next;
      }
      return answer(recordFault == Fault.NONE, record);
    }

    @Override
    public Optional<RoleRecord> promotion(RoleRecord found) {
      return promotionAllowed ? Optional.of(claimedBy("i-1", found.epoch() + 1)) : Optional.empty();
    }
  }

  @Override
  public Set<String> fit() {
    return fit;
  }

  @Override
  public Set<String> attending(Set<String> instanceIds) {
    return Sets.difference(instanceIds, withoutAgent);
  }

  @Override
  public Map<String, String> addresses() {
    return Map.of();
  }

  @Override
  public Optional<Position> minimumPosition() {
    return minimumPosition;
  }

  @Override
  public boolean areCaughtUp(Set<String> instanceIds) {
    return caughtUp;
  }

  @Override
  public TakeoverPriority turn(Heartbeat free, RoleRecord read) {
    whileComparing.run();
    return priority;
  }

  @Override
  public Set<String> promising(Set<String> instanceIds) {
    return ask(instanceIds, promising);
  }

  @Override
  public Set<String> waiving(Set<String> instanceIds, Waiver waiver) {
    return ask(instanceIds, waiving);
  }

  @Override
  public Set<String> approving(Set<String> instanceIds, Heartbeat free) {
    return ask(instanceIds, seconding);
  }

  private Set<String> ask(Set<String> instanceIds, Set<String> agreeing) {
    instanceIds.forEach(any -> whileAsking.run());
    return Sets.intersection(instanceIds, agreeing);
  }

  @Override
  public boolean stopStreaming(Heartbeat last) {
    return streamEnds;
  }

  @Override
  public boolean areInOwnZones(Set<String> instanceIds) {
    return ownZones;
  }

  @Override
  public boolean holdsRole() {
    return holdsRole;
  }

  @Override
  public Optional<TakeoverCause> illness() {
    return illness;
  }

  @Override
  public void run(RoleRecord own) {}

  @Override
  public boolean isPublished(RoleRecord claim) {
    return published;
  }

  @Override
  public boolean stopped(TakeoverCause cause) {
    return stops.getAsBoolean();
  }

  @Override
  public int replicas() {
    return replicas;
  }

  @Override
  public Optional<Set<String>> connected() {
    return answer(knowsReplicas, fit);
  }

  @Override
  public boolean isStopped() {
    return stopped;
  }

  @Override
  public CompletableFuture<Boolean> await(Set<String> instanceIds) {
    awaited.add(instanceIds);
    return synchronised;
  }

  @Override
  public OwnerLife lifeOf(RoleRecord read) {
    return life;
  }
}
