package io.ec2cluster.etcd.internal.commands;

import com.google.common.collect.Comparators;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.Time;
import io.ec2cluster.etcd.internal.api.EtcdApi;
import io.ec2cluster.etcd.internal.api.EtcdSilence;
import io.ec2cluster.etcd.internal.node.NodeFactory;
import io.ec2cluster.etcd.internal.settings.MemberAccess;
import io.ec2cluster.etcd.internal.settings.Regions;
import io.ec2cluster.etcd.internal.settings.SnapshotFactory;
import io.ec2cluster.etcd.internal.snapshot.SnapshotAddress;
import io.ec2cluster.etcd.internal.snapshot.SnapshotName;
import io.ec2cluster.etcd.internal.snapshot.SnapshotPlace;
import io.ec2cluster.etcd.internal.snapshot.SnapshotSettings;
import io.ec2cluster.internal.os.snapshots.SnapshotStore;
import io.ec2cluster.spi.OperationContext;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes snapshots at intervals, on a thread of its own, on the node whose etcd leads. It remembers
 * nothing: the existing snapshots show when the next one is due. So a new leader or a new process
 * continues where the previous one ended. For use by one thread.
 *
 * @param clientUrl the client URL of this node's etcd
 * @param unasked whether the configuration names no place, so that nobody has planned room for them
 * @param taker throws if there is no program to check snapshots with
 */
record SnapshotSchedule(
    SnapshotSeries series,
    String clientUrl,
    SnapshotSettings settings,
    SnapshotPlace place,
    boolean unasked,
    EtcdApi member,
    Supplier<SnapshotTaker> taker,
    SnapshotRequest request,
    Time time,
    Consumer<String> reporter) {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotSchedule.class);
  private static final Duration LEADER_CHECK_INTERVAL = Duration.ofSeconds(10);
  private static final Duration RETRY_DELAY = Duration.ofMinutes(1);

  /** The snapshot, its trial restore and the kept copy. */
  private static final int COPIES = 3;

  private static final long RESERVE = 512L << 20;

  /**
   * The schedule, unless the settings turn snapshots off.
   *
   * @throws io.ec2cluster.UsageException if they name a place, and there is no program to check
   *     snapshots with. Without a place, {@code etcd status} reports that
   */
  static Optional<SnapshotSchedule> find(OperationContext context, NodeFactory factory) {
    Optional<SnapshotSettings> asked = factory.settings().snapshots();
    if (asked.isEmpty() && !factory.settings().localSnapshots()) {
      return Optional.empty();
    }
    SnapshotFactory parts = new SnapshotFactory(context);
    MemberAccess.Clients clients = factory.memberClients();
    Supplier<SnapshotTaker> taker =
        () ->
            new SnapshotTaker(
                clients, parts.tool(), context.time(), factory.nodeFile("snapshot-scheduled"));
    if (asked.isPresent()) {
      var _ = parts.tool();
    }
    SnapshotSettings settings =
        asked.orElseGet(() -> SnapshotSettings.local(factory.nodeFile("snapshots")));
    String clientUrl = factory.group().self().clientUrl();
    return Optional.of(
        new SnapshotSchedule(
            new SnapshotSeries(
                factory.cluster(), new Regions(context, factory.settings()).coordinationId()),
            clientUrl,
            settings,
            parts.place(SnapshotAddress.in(settings.to(), "all")),
            asked.isEmpty(),
            clients.api().at(clientUrl),
            taker,
            new SnapshotRequest(factory),
            context.time(),
            message -> context.progress().progress(message)));
  }

  /** Runs until it is interrupted. */
  void run() throws InterruptedException {
    String logTail = "";
    while (true) {
      Duration pause;
      try {
        pause = round();
        logTail = "";
      } catch (InterruptedOperationException interrupted) {
        throw new InterruptedException(interrupted.getMessage());
      } catch (RuntimeException failed) {
        publish(Optional.of(clientUrl + ": " + failed.getMessage()));
        pause = Comparators.min(RETRY_DELAY, settings.every());
        String message =
            "no snapshot was kept, trying again in %d s: %s"
                .formatted(pause.toSeconds(), failed.getMessage());
        // The same message is not repeated.
        if (!message.equals(logTail)) {
          reporter.accept(message);
        }
        logTail = message;
      }
      answerRequestsFor(pause);
    }
  }

  private void answerRequestsFor(Duration pause) throws InterruptedException {
    long end = time.nanos() + pause.toNanos();
    for (long left = pause.toNanos(); left > 0; left = end - time.nanos()) {
      time.sleep(Comparators.min(SnapshotRequest.INTERVAL, Duration.ofNanos(left)));
      try {
        if (!unasked && leads()) {
          request.answer(() -> take(claimedNames()));
        }
      } catch (InterruptedOperationException interrupted) {
        throw new InterruptedException(interrupted.getMessage());
      } catch (RuntimeException unknown) {
        LOG.debug("the next round looks for a request again", unknown);
      }
    }
  }

  /** Polls once. Returns how long to wait before the next poll. */
  Duration round() throws InterruptedException {
    if (!leads()) {
      return Comparators.min(LEADER_CHECK_INTERVAL, settings.every());
    }
    Duration pause = takeIfDue();
    publish(Optional.empty());
    return pause;
  }

  private void publish(Optional<String> failure) throws InterruptedException {
    try {
      if (failure.isEmpty() || (!Thread.currentThread().isInterrupted() && leads())) {
        new SnapshotHealth(member).report(failure);
      }
    } catch (EnvironmentException unwritten) {
      LOG.debug("the next round publishes the state of the snapshots", unwritten);
    }
  }

  private List<String> claimedNames() {
    List<String> names = place.names();
    series.claim(place, names, time.now());
    return names;
  }

  private Duration takeIfDue() throws InterruptedException {
    List<String> names = claimedNames();
    String cluster = series.prefix(names);
    Optional<Duration> left =
        SnapshotName.of(cluster, names, time.now()).stream()
            .findFirst()
            .map(newest -> settings.every().minus(Duration.between(newest.time(), time.now())))
            // A time in the future comes from a clock that was wrong.
            .filter(rest -> !rest.isNegative() && !rest.isZero())
            .filter(rest -> rest.compareTo(settings.every()) <= 0);
    if (left.isPresent()) {
      return left.get();
    }
    if (unasked) {
      requireRoom();
    }
    var _ = take(names);
    return settings.every();
  }

  /** Returns the sentence that says where the snapshot is. */
  private String take(List<String> names) throws InterruptedException {
    String cluster = series.prefix(names);
    StringBuilder kept = new StringBuilder();
    taker
        .get()
        .take(
            clientUrl,
            (file, facts) -> {
              SnapshotName name = new SnapshotName(cluster, facts.time(), facts.revision());
              place.keep(name.toString(), file, facts);
              kept.append(
                  "kept snapshot %s in %s: %d bytes".formatted(name, settings.to(), facts.size()));
              reporter.accept(kept.toString());
            });
    series
        .rival(names)
        .ifPresent(mark ->
            reporter.accept(
                "another cluster of this name writes to %s. If it is gone, delete %s there"
                    .formatted(settings.to(), mark)));
    prune(cluster);
    return kept.toString();
  }

  /** The state directory may share its disk with etcd's data, which must not run out of room. */
  private void requireRoom() throws InterruptedException {
    long needed = COPIES * member.status().databaseSize() + RESERVE;
    long free = Path.of(settings.to()).resolveSibling("").toFile().getUsableSpace();
    if (free < needed) {
      throw new EnvironmentException(
          "the disk of %s has %d MiB free, expected %d: make room, or set etcd.snapshots.to"
              .formatted(settings.to(), free >> 20, needed >> 20));
    }
  }

  /** A member that does not answer is no leader. The agent takes care of it. */
  private boolean leads() throws InterruptedException {
    try {
      return member.status().leads();
    } catch (EtcdSilence silent) {
      LOG.debug("taken for one that does not lead", silent);
      return false;
    }
  }

  private void prune(String cluster) {
    try {
      List<SnapshotName> all = SnapshotName.of(cluster, place.names(), time.now());
      SnapshotStore.expired(all, SnapshotName::time, settings.keep(), Instant.MAX)
          .forEach(old -> place.remove(old.toString()));
    } catch (EnvironmentException failed) {
      reporter.accept("old snapshots are still there: " + failed.getMessage());
    }
  }
}
