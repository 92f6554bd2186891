package io.ec2cluster.etcd.internal.commands;

import com.google.common.util.concurrent.Uninterruptibles;
import io.ec2cluster.etcd.internal.node.NodeFactory;
import io.ec2cluster.etcd.internal.settings.MemberAccess;
import io.ec2cluster.etcd.internal.settings.Regions;
import io.ec2cluster.etcd.internal.settings.SnapshotFactory;
import io.ec2cluster.etcd.internal.snapshot.SnapshotAddress;
import io.ec2cluster.etcd.internal.snapshot.SnapshotSettings;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** The thread of scheduled snapshots. Whatever happens to it, etcd and its agent continue. */
final class SnapshotThread implements AutoCloseable {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  private final Optional<Thread> thread;

  private SnapshotThread(Optional<Thread> thread) {
    this.thread = thread;
  }

  /**
   * Makes the thread, if the settings ask for snapshots.
   *
   * @throws io.ec2cluster.UsageException if there is no program to check them with
   */
  static SnapshotThread of(
      OperationContext context, NodeFactory factory, MemberAccess.Clients clients)
      throws InterruptedException {
    Optional<SnapshotSettings> settings = factory.settings().snapshots();
    if (settings.isEmpty()) {
      return new SnapshotThread(Optional.empty());
    }
    SnapshotSchedule schedule = schedule(context, factory, clients, settings.get());
    Consumer<String> reporter = schedule.reporter();
    Thread thread = DaemonThreads.create("etcd-snapshots", schedule::run);
    thread.setUncaughtExceptionHandler(
        (ended, failure) -> reporter.accept("no more snapshots are taken: " + failure));
    return new SnapshotThread(Optional.of(thread));
  }

  void start() {
    thread.ifPresent(Thread::start);
  }

  private static SnapshotSchedule schedule(
      OperationContext context,
      NodeFactory factory,
      MemberAccess.Clients clients,
      SnapshotSettings settings)
      throws InterruptedException {
    SnapshotFactory parts = new SnapshotFactory(context);
    return new SnapshotSchedule(
        new SnapshotSeries(
            factory.cluster(), new Regions(context, factory.settings()).coordinationId()),
        factory.group().self().clientUrl(),
        settings,
        parts.place(SnapshotAddress.in(settings.to(), "all")),
        new SnapshotTaker(
            clients, parts.tool(), context.time(), factory.nodeFile("snapshot-scheduled")),
        context.time(),
        message -> context.progress().progress(message));
  }

  @Override
  public void close() {
    thread.ifPresent(
        found -> {
          found.interrupt();
          Uninterruptibles.joinUninterruptibly(found, STOP_TIMEOUT);
        });
  }
}
