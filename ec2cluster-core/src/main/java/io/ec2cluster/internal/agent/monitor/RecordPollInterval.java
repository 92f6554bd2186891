package io.ec2cluster.internal.agent.monitor;

import io.ec2cluster.internal.os.threads.Backoff;
import java.time.Duration;

/**
 * Decides when to read the role record next. While engine and record agree, the configured interval
 * applies. After a change of the engine's role, or while they disagree, readings are more frequent
 * at first and then slow down again, so that a lasting disagreement costs few requests. Not
 * thread-safe.
 */
final class RecordPollInterval {
  private final Duration calm;
  private final Duration soonest;
  private int disagreements;

  /**
   * Creates a schedule with two intervals.
   *
   * @param calm the interval while engine and record agree
   * @param soonest the first interval while they do not
   */
  RecordPollInterval(Duration calm, Duration soonest) {
    this.calm = calm;
    this.soonest = soonest.compareTo(calm) < 0 ? soonest : calm;
  }

  /**
   * Whether the next reading is due.
   *
   * @param since the time since the last reading
   * @param differs whether engine and record disagree
   */
  boolean isDue(Duration since, boolean differs) {
    return since.compareTo(differs ? Backoff.delay(soonest, calm, disagreements + 1) : calm) >= 0;
  }

  /** The interval while engine and record agree. */
  Duration calm() {
    return calm;
  }

  /** The engine's role has changed. */
  void onRoleChanged() {
    disagreements = 0;
  }

  /** The record was read, successfully or not. */
  void read(boolean differs) {
    disagreements = differs ? disagreements + 1 : 0;
  }
}
