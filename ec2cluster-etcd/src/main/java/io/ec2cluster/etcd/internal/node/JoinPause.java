package io.ec2cluster.etcd.internal.node;

import io.ec2cluster.Time;
import io.ec2cluster.internal.os.threads.Backoff;
import java.time.Duration;

/**
 * Keeps a node back that was removed before it got its vote, so that the others get their turn. The
 * pause doubles each time. For use by one thread.
 */
final class JoinPause {
  private static final Duration FIRST_DELAY = Duration.ofMinutes(1);
  private static final Duration LONGEST_DELAY = Duration.ofMinutes(30);

  private final Time time;
  private boolean hasPlace;
  private Duration pause = Duration.ZERO;
  private long begun;

  JoinPause(Time time) {
    this.time = time;
  }

  /** Records that this node was added as a learner. */
  void onAdded() {
    hasPlace = true;
  }

  /** Records that this node votes, or has given its place back by itself. */
  void reset() {
    hasPlace = false;
    pause = Duration.ZERO;
  }

  /**
   * Called before a join. Returns the whole pause while it lasts, else zero.
   *
   * @param listed whether the cluster has an entry of this node
   */
  Duration current(boolean listed) {
    if (hasPlace && !listed) {
      hasPlace = false;
      pause = Backoff.after(pause, FIRST_DELAY, LONGEST_DELAY);
      begun = time.nanos();
    }
    return time.nanos() - begun < pause.toNanos() ? pause : Duration.ZERO;
  }
}
