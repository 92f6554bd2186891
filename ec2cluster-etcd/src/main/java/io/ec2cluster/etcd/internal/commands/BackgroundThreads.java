package io.ec2cluster.etcd.internal.commands;

import com.google.common.util.concurrent.Uninterruptibles;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The threads beside the main loop. Whatever happens to them, etcd and its agent continue. */
final class BackgroundThreads implements AutoCloseable {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  private final Consumer<String> reporter;
  private final List<Thread> threads = new ArrayList<>();

  BackgroundThreads(Consumer<String> reporter) {
    this.reporter = reporter;
  }

  /** Starts work, which runs until this is closed. If it fails, {@code loss} is reported. */
  void start(String name, String loss, DaemonThreads.Work work) {
    Thread thread = DaemonThreads.create(name, work);
    thread.setUncaughtExceptionHandler((ended, failure) -> reporter.accept(loss + ": " + failure));
    threads.add(thread);
    thread.start();
  }

  @Override
  public void close() {
    threads.forEach(Thread::interrupt);
    threads.forEach(thread -> Uninterruptibles.joinUninterruptibly(thread, STOP_TIMEOUT));
  }
}
