package io.ec2cluster.etcd.internal.records;

import com.google.common.util.concurrent.Uninterruptibles;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.Time;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a publication on a thread of its own, so that a zone that does not answer does not hold up
 * etcd. Safe for use by several threads.
 */
public final class PublicationThread implements Consumer<Optional<Published>>, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PublicationThread.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /** If there was no update for so long, this node may not lead any more. */
  private static final Duration MAX_UPDATE_AGE = Duration.ofSeconds(30);

  private final Publication publication;
  private final Time time;
  private final Thread thread;
  private Optional<Update> latest = Optional.empty();

  private PublicationThread(Publication publication, Time time) {
    this.publication = publication;
    this.time = time;
    this.thread = DaemonThreads.factory("etcd-records").newThread(this::keep);
  }

  /** Starts a thread. */
  public static PublicationThread start(Publication publication, Time time) {
    PublicationThread started = new PublicationThread(publication, time);
    started.thread.start();
    return started;
  }

  private record Update(Published published, long at) {}

  /** Sets what to publish; empty while another member publishes. */
  @Override
  public synchronized void accept(Optional<Published> published) {
    latest = published.map(what -> new Update(what, time.nanos()));
  }

  private synchronized Optional<Published> current() {
    return latest
        .filter(what -> time.nanos() - what.at() < MAX_UPDATE_AGE.toNanos())
        .map(Update::published);
  }

  private void keep() {
    try {
      while (!Thread.currentThread().isInterrupted()) {
        current().ifPresent(publication::round);
        time.sleep(POLL_INTERVAL);
      }
    } catch (InterruptedException | InterruptedOperationException stopped) {
      LOG.debug("the records are kept no longer");
    }
  }

  /**
   * Ends the thread. A running call is interrupted, and its batch is applied completely or not at
   * all.
   */
  @Override
  public void close() {
    thread.interrupt();
    Uninterruptibles.joinUninterruptibly(thread);
  }
}
