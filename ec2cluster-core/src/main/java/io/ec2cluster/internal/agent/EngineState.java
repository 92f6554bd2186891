package io.ec2cluster.internal.agent;

import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.internal.role.steps.NodeLook;
import io.ec2cluster.internal.role.steps.RoleSteps;
import io.ec2cluster.role.Role;
import io.ec2cluster.role.RoleRecord;
import io.ec2cluster.role.RoleState;
import io.ec2cluster.role.RoleView;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The latest observations of an engine and its role record. Times are readings of the monotonic
 * clock. Thread-safe.
 */
final class EngineState {
  private final String engine;
  private final String cluster;
  private final String self;
  private volatile Optional<Seen> seen = Optional.empty();
  private volatile Optional<Read> read = Optional.empty();

  /** Counts successful and failed readings of the record, and demotions. */
  final AtomicLong readings = new AtomicLong();

  final AtomicLong failedReadings = new AtomicLong();
  final AtomicLong demotions = new AtomicLong();

  /** Counts how often this node has taken over automatically. */
  final AtomicLong takeovers = new AtomicLong();

  /** Counts the confirmed writes of the heartbeat lease, and the others. */
  final AtomicLong heartbeats = new AtomicLong();

  final AtomicLong failedHeartbeats = new AtomicLong();

  /** How long the write lease still lasts; empty unless it is running out. */
  volatile Supplier<Optional<Duration>> writeLease = Optional::empty;

  /** How many nodes may take over from this one; empty unless it is the primary. */
  volatile OptionalInt candidates = OptionalInt.empty();

  /**
   * Whether this node has taken the role automatically and has not published that yet. Its write
   * lease lasts, so nobody else can be the primary.
   */
  volatile boolean succeeds;

  EngineState(String engine, String cluster, String self) {
    this.engine = engine;
    this.cluster = cluster;
    this.self = self;
  }

  /** The result of a probe, when it began and how long it took. */
  record Seen(NodeLook look, long begun, Duration took) {}

  /** The result of a reading; an empty record means that there is none. */
  record Read(Optional<RoleRecord> record, long begun) {}

  String engine() {
    return engine;
  }

  String cluster() {
    return cluster;
  }

  String self() {
    return self;
  }

  Optional<Seen> seen() {
    return seen;
  }

  Optional<Read> read() {
    return read;
  }

  /** Of two probes at the same time, the one that began later counts. */
  synchronized void sees(Seen newSeen) {
    seen = seen.filter(known -> known.begun() - newSeen.begun() > 0).or(() -> Optional.of(newSeen));
  }

  /** Reads the role record, keeps the result, and counts the reading or its failure. */
  RoleView readRecord(OperationContext context, long begun) {
    try {
      RoleView view = RoleSteps.lease(context).view();
      reads(new Read(view.record(), begun));
      return view;
    } catch (InterruptedOperationException end) {
      throw end;
    } catch (Ec2ClusterException failed) {
      failedReadings.incrementAndGet();
      throw failed;
    }
  }

  /** Of two readings at the same time, the one that began later counts. */
  synchronized void reads(Read newRead) {
    read = read.filter(known -> known.begun() - newRead.begun() > 0).or(() -> Optional.of(newRead));
    readings.incrementAndGet();
  }

  /** The last probe, unless it is older than a limit. */
  Optional<NodeLook> lookWithin(Duration bound, long now) {
    return seen.filter(found -> now - found.begun() <= bound.toNanos()).map(Seen::look);
  }

  /**
   * Whether the engine runs as the primary, and the record names this node as the published one.
   */
  boolean isPrimaryWithin(Duration bound, long now) {
    return isPublished()
        && lookWithin(bound, now).filter(look -> look.runsAs(Role.PRIMARY)).isPresent();
  }

  /** The role in which the engine was last seen. */
  Optional<Role> lastRole() {
    return seen.flatMap(found -> found.look().role());
  }

  /** Whether engine and record disagree about this node being the primary. */
  boolean differs() {
    boolean primary = seen.filter(found -> found.look().runsAs(Role.PRIMARY)).isPresent();
    return primary != isPublished();
  }

  /** Whether the engine is a replica that has lost its primary or is far behind it. */
  boolean isCutOff() {
    return seen.filter(
            found -> found.look().runsAs(Role.REPLICA) && found.look().unfit().isPresent())
        .isPresent();
  }

  /** Whether the record, as last read, names this node as the published primary. */
  boolean isPublished() {
    return read.flatMap(Read::record).filter(this::isPublished).isPresent();
  }

  boolean isPublished(RoleRecord record) {
    return record.isOwnedBy(self) && record.state() == RoleState.PUBLISHED;
  }
}
