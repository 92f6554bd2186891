package io.ec2cluster.internal.agent.monitor;

import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.internal.agent.common.WakeUpSignal;
import io.ec2cluster.internal.agent.rules.NodeSnapshot;
import io.ec2cluster.internal.agent.rules.NodeSnapshot.Reading;
import io.ec2cluster.internal.agent.rules.ServerState;
import io.ec2cluster.internal.backup.BackupHealth;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.primary.steps.ServerStatus;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.internal.store.config.CopyState;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The latest samples of one engine on this node. Times are readings of the monotonic clock.
 * Thread-safe.
 */
public final class Samples {
  private final String engine;
  private final String cluster;
  private final String self;
  private final Counters counters = new Counters();
  private final WakeUpSignal changed = new WakeUpSignal();
  private final WakeUpSignal probeWanted = new WakeUpSignal();
  private final WakeUpSignal leaseWanted = new WakeUpSignal();
  private final WakeUpSignal requestWanted = new WakeUpSignal();
  private final WakeUpSignal recordSampler = new WakeUpSignal();
  private final WakeUpSignal memberSampler = new WakeUpSignal();
  private final AtomicBoolean readingWanted = new AtomicBoolean();
  private final AtomicBoolean factsWanted = new AtomicBoolean();
  private volatile Optional<ServerSample> seen = Optional.empty();
  private volatile Optional<Reading> reading = Optional.empty();
  private volatile Optional<RoleView> lastView = Optional.empty();
  private volatile LeaseSample failover = LeaseSample.NONE;
  private volatile Optional<PrimaryTerm> term = Optional.empty();
  private volatile BackupHealth backups = BackupHealth.NONE;
  private volatile Optional<DiskSampler.Sample> disks = Optional.empty();
  private volatile Optional<CopyState> config = Optional.empty();
  private volatile Optional<String> missingSoftware = Optional.empty();
  private boolean readingFailed;

  public Samples(String engine, String cluster, String self) {
    this.engine = engine;
    this.cluster = cluster;
    this.self = self;
  }

  /**
   * A probe of the server.
   *
   * @param status the engine's answers
   * @param server what they mean for the rules
   */
  public record ServerSample(ServerStatus status, NodeSnapshot.Server server, Duration took) {}

  /**
   * What the failover loop knew at the end of a round.
   *
   * @param writesUntil when the write lease ends; empty if it has no end, or is over
   * @param heldUntil until when the write lease or the heartbeat lease shows that no other node is
   *     the primary
   */
  public record LeaseSample(
      NodeSnapshot.Lease state, Optional<Long> writesUntil, Optional<Long> heldUntil) {
    static final LeaseSample NONE =
        new LeaseSample(NodeSnapshot.Lease.NONE, Optional.empty(), Optional.empty());
  }

  /** What the metrics count. */
  public static final class Counters {
    public final AtomicLong readings = new AtomicLong();
    public final AtomicLong failedReadings = new AtomicLong();
    public final AtomicLong demotions = new AtomicLong();
    public final AtomicLong takeovers = new AtomicLong();
    public final AtomicLong restarts = new AtomicLong();
    public final AtomicLong heartbeats = new AtomicLong();
    public final AtomicLong failedHeartbeats = new AtomicLong();
    public final AtomicLong asynchronousFallbacks = new AtomicLong();
  }

  public String engine() {
    return engine;
  }

  public String cluster() {
    return cluster;
  }

  public String self() {
    return self;
  }

  public BackupHealth backups() {
    return backups;
  }

  public void backups(BackupHealth now) {
    backups = now;
  }

  /** Empty without {@code cluster-config}. */
  public Optional<CopyState> config() {
    return config;
  }

  public void config(Optional<CopyState> now) {
    config = now;
  }

  /** The last measurement of the disks, unless it is older than a limit. */
  public Optional<DiskSampler.Sample> disksWithin(Duration bound, long now) {
    return disks.filter(sample -> now - sample.begun() <= bound.toNanos());
  }

  public void disks(DiskSampler.Sample now) {
    disks = Optional.of(now);
  }

  /** What this replica was last seen to lack of the software that the data needs. */
  public Optional<String> missingSoftware() {
    return missingSoftware;
  }

  void missingSoftware(Optional<String> now) {
    missingSoftware = now;
  }

  public Counters counters() {
    return counters;
  }

  /** Raised whenever there is something new to decide on. */
  public WakeUpSignal changed() {
    return changed;
  }

  /** Raise it to have the server probed now. */
  public WakeUpSignal probeWanted() {
    return probeWanted;
  }

  /** Raise it when the failover loop has something to do before its next round is due. */
  public WakeUpSignal leaseWanted() {
    return leaseWanted;
  }

  /** Has this member's facts stored again. */
  public void wantFacts() {
    factsWanted.set(true);
    requestWanted.raise();
  }

  /** Whether {@link #wantFacts} was called since the last call of this method. */
  public boolean takeFactsWanted() {
    return factsWanted.getAndSet(false);
  }

  /** Raise it to have the record of requests read now. */
  public WakeUpSignal requestWanted() {
    return requestWanted;
  }

  /** Raised when the role record may have to be read sooner than planned. */
  WakeUpSignal recordSampler() {
    return recordSampler;
  }

  /** Raised when the members may have to be asked sooner than planned. */
  WakeUpSignal memberSampler() {
    return memberSampler;
  }

  /** Has the role record read within half a second. */
  public void wantReading() {
    readingWanted.set(true);
    recordSampler.raise();
  }

  boolean isReadingWanted() {
    return readingWanted.get();
  }

  /** Called before a reading begins. */
  void clearReadingWanted() {
    readingWanted.set(false);
  }

  public Optional<ServerSample> seen() {
    return seen;
  }

  public Optional<Reading> reading() {
    return reading;
  }

  /** The role record as last read. */
  public Optional<RoleRecord> record() {
    return reading.flatMap(Reading::record);
  }

  /** The last reading with what a write needs; empty if this node has written the record since. */
  public Optional<RoleView> view() {
    return lastView.filter(view -> view.record().equals(record()));
  }

  public LeaseSample failover() {
    return failover;
  }

  /** Empty unless this node has the role by automatic failover. */
  public Optional<PrimaryTerm> term() {
    return term;
  }

  /**
   * Stores a probe. Of two probes at the same time, the one that began later counts. Returns
   * whether this one does.
   */
  public synchronized boolean recordServer(
      ServerStatus status, NodeSnapshot.Server server, Duration took) {
    Optional<NodeSnapshot.Server> known = seen.map(ServerSample::server);
    if (known.isPresent() && known.get().begun() - server.begun() > 0) {
      return false;
    }
    seen = Optional.of(new ServerSample(status, known.map(server::after).orElse(server), took));
    if (server.state() != known.map(NodeSnapshot.Server::state).orElse(ServerState.UNKNOWN)
        || server.unfit()) {
      recordSampler.raise();
    }
    changed.raise();
    return true;
  }

  /** Reads the role record, keeps the result, and counts the reading or its failure. */
  public RoleView readRecord(OperationContext context) {
    long begun = context.time().nanos();
    try {
      RoleView view = RoleSteps.roleStore(context).view();
      lastView = Optional.of(view);
      recordReading(view.record(), begun);
      return view;
    } catch (InterruptedOperationException end) {
      throw end;
    } catch (Ec2ClusterException failed) {
      recordReadFailure();
      throw failed;
    }
  }

  private synchronized void recordReadFailure() {
    readingFailed = true;
    counters.failedReadings.incrementAndGet();
  }

  /** Stores a reading. Of two readings at the same time, the one that began later counts. */
  public synchronized void recordReading(Optional<RoleRecord> record, long begun) {
    counters.readings.incrementAndGet();
    Optional<Reading> known = reading;
    if (known.isEmpty() || known.get().begun() - begun <= 0) {
      reading = Optional.of(new Reading(record, begun, readingFailed));
      readingFailed = false;
      if ((term.isEmpty() && isPublished())
          || record.filter(now -> RolePhase.isOpenOffer(now, self)).isPresent()) {
        leaseWanted.raise();
      }
      memberSampler.raise();
      changed.raise();
    }
  }

  /** Called by the failover loop. A term begins when this node gets the role, and ends with it. */
  public void recordLease(LeaseSample sample, long now) {
    failover = sample;
    if (sample.state().leads() != term.isPresent()) {
      term = sample.state().role().map(role -> new PrimaryTerm(Members.of(role.owner()), now));
      probeWanted.raise();
    }
    changed.raise();
  }

  /** The last probe, unless it is older than a limit. */
  public Optional<ServerStatus> statusWithin(Duration bound, long now) {
    return seen.filter(found -> now - found.server().begun() <= bound.toNanos())
        .map(ServerSample::status);
  }

  /** The server's process by the last probe, however old. */
  public OptionalLong lastPid() {
    return seen.map(found -> found.status().probe().pid()).orElse(OptionalLong.empty());
  }

  /** The server's state by the last probe, however old. */
  public ServerState lastState() {
    return seen.map(found -> found.server().state()).orElse(ServerState.UNKNOWN);
  }

  /** Whether the server is up by the last probe, and is not just a package's empty one. */
  public boolean isMemberUp() {
    return seen.filter(found -> found.server().state().isUp())
        .filter(found -> !mayBePackageServer(found.status(), found.server()))
        .isPresent();
  }

  /**
   * Whether this may be the empty server that a package has started, which also runs as a primary.
   */
  boolean mayBePackageServer(ServerStatus status, NodeSnapshot.Server server) {
    return status.runsAs(Role.PRIMARY) && server.notes().epoch().isEmpty() && !isPublished();
  }

  /**
   * Whether the server runs as the primary, and the record names this node as the published one.
   */
  public boolean isPrimaryWithin(Duration bound, long now) {
    return isPublished()
        && statusWithin(bound, now).filter(status -> status.runsAs(Role.PRIMARY)).isPresent();
  }

  /** Whether the record, as last read, names this node as the published primary. */
  public boolean isPublished() {
    Optional<RoleRecord> record = record();
    return record.isPresent() && isPublished(record.get());
  }

  public boolean isPublished(RoleRecord record) {
    return RolePhase.isPublishedAs(record, self);
  }

  /** What the last sample says about the server. */
  public Optional<NodeSnapshot.Server> server() {
    return seen().map(ServerSample::server);
  }
}
