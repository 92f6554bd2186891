package io.ec2cluster.etcd.internal.records;

import io.ec2cluster.Time;
import java.time.Duration;
import java.util.Optional;

/**
 * Runs a publication. It needs a thread of its own, so that a zone that does not answer does not
 * hold up etcd. Safe for use by several threads.
 */
public final class PublicationLoop {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /** If there was no update for so long, this node may not lead any more. */
  private static final Duration MAX_UPDATE_AGE = Duration.ofSeconds(30);

  private final Publication publication;
  private final Time time;
  private Optional<Update> latest = Optional.empty();

  public PublicationLoop(Publication publication, Time time) {
    this.publication = publication;
    this.time = time;
  }

  private record Update(Published published, long at) {}

  /** Sets what to publish; empty while another member publishes. */
  public synchronized void accept(Optional<Published> published) {
    latest = published.map(what -> new Update(what, time.nanos()));
  }

  private synchronized Optional<Published> current() {
    return latest
        .filter(what -> time.nanos() - what.at() < MAX_UPDATE_AGE.toNanos())
        .map(Update::published);
  }

  /**
   * Runs until it is interrupted. A running call is interrupted too, and its batch is applied
   * completely or not at all.
   */
  public void run() throws InterruptedException {
    while (!Thread.currentThread().isInterrupted()) {
      current().ifPresent(publication::round);
      time.sleep(POLL_INTERVAL);
    }
  }
}
