package io.ec2cluster.internal.agent.monitor;

import com.google.common.base.Suppliers;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.Time;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.doctor.Finding;
import io.ec2cluster.internal.agent.common.AgentLog;
import io.ec2cluster.internal.agent.common.ManagedEngine;
import io.ec2cluster.internal.agent.rules.ServerState;
import io.ec2cluster.internal.os.disk.Disks;
import io.ec2cluster.internal.os.disk.Inodes;
import io.ec2cluster.internal.os.disk.Volume;
import io.ec2cluster.internal.primary.failover.WriteLeaseFile;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.OperationContext;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Measures this node's disks, and finds out whether a primary can write. It has a thread of its
 * own, because a disk can hang.
 */
public final class DiskSampler {
  /** The interval for measurements that cost a process or a query. */
  private static final Duration SELDOM = Duration.ofSeconds(15);

  /** So many free inodes are hardly used up in a minute, and are counted only that often. */
  private static final long AMPLE_INODES = 100_000;

  private static final Duration WHILE_AMPLE = Duration.ofMinutes(1);
  private static final String SUBJECT = "disks";

  private final Samples samples;
  private final Supplier<EngineNode> remembered;
  private final OperationContext context;
  private final Time time;
  private final AgentLog log;
  private final Map<Path, Count> inodes = new HashMap<>();

  private long refreshed;
  private boolean refusesWrites;

  /**
   * One measurement.
   *
   * @param obstacle why this node could not take over
   * @param refusesWrites whether the server is a primary that cannot write, whatever the reason
   * @param begun by the monotonic clock
   */
  public record Sample(
      List<Volume> volumes, Optional<String> obstacle, boolean refusesWrites, long begun) {}

  private record Count(Optional<Inodes> inodes, long expires) {}

  public DiskSampler(ManagedEngine engine, Samples samples, AgentLog log) {
    this.samples = samples;
    this.remembered = Suppliers.memoizeWithExpiration(engine::node, 5, TimeUnit.MINUTES);
    this.context = engine.context();
    this.time = context.time();
    this.log = log;
    this.refreshed = time.nanos() - SELDOM.toNanos();
  }

  /** Waits until the next round is due. */
  public void awaitNextRound() throws InterruptedException {
    time.sleep(context.settings().agent().every());
  }

  /** Takes one sample. */
  public void round() {
    long begun = time.nanos();
    EngineNode node = remembered.get();
    boolean primary = samples.lastState() == ServerState.PRIMARY;
    if (begun - refreshed >= SELDOM.toNanos()) {
      refreshed = begun;
      refusesWrites = primary && refusesWrites(node);
    }
    inodes.values().removeIf(count -> begun - count.expires() >= 0);
    Disks disks = Disks.of(node, context.stateDirectory(), this::inodesAt);
    List<Volume> volumes = disks.volumes();
    boolean noRoom = volumes.stream().anyMatch(volume -> volume.data() && volume.isUnwritable());
    samples.disks(
        new Sample(
            volumes,
            disks.whyNotPromotable().or(this::leaseObstacle),
            primary && (refusesWrites || noRoom),
            begun));
    volumes.stream()
        .filter(Volume::isUnwritable)
        .findFirst()
        .ifPresentOrElse(
            volume -> log.warn(SUBJECT, volume.fault()), () -> log.clearWarning(SUBJECT));
  }

  private Optional<Inodes> inodesAt(Path directory) {
    return inodes.computeIfAbsent(directory, this::count).inodes();
  }

  private Count count(Path directory) {
    long begun = time.nanos();
    Optional<Inodes> found = Inodes.at(directory, context.commands());
    boolean ample = found.isPresent() && found.get().free() >= AMPLE_INODES;
    return new Count(found, begun + (ample ? WHILE_AMPLE : SELDOM).toNanos());
  }

  private Optional<String> leaseObstacle() {
    return context.settings().failover() == FailoverPolicy.AUTOMATIC
        ? WriteLeaseFile.of(context).whyNotWritable()
        : Optional.empty();
  }

  private boolean refusesWrites(EngineNode node) {
    try {
      return node.hasDiskError()
          || samples.record().filter(samples::isPublished).stream()
              .flatMap(own -> node.writeFindings(Members.of(own.owner())).stream())
              .anyMatch(finding -> finding.verdict() == Finding.Verdict.PROBLEM);
    } catch (EnvironmentException | RefusedException notAsked) {
      // The probe reports a server that cannot be asked.
      return refusesWrites;
    }
  }
}
