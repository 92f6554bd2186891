package io.ec2cluster.rds.internal.settings;

import io.ec2cluster.Time;
import io.ec2cluster.config.Setting;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.internal.settings.SettingProblems;
import java.time.Duration;

/**
 * The section {@code rds: wait}.
 *
 * @param deadline how long an operation may take as a whole
 * @param poll the average time between two polls
 */
public record WaitSettings(
    @Setting(value = "how long an operation waits, all its steps together", defaultValue = "40m")
        Duration deadline,
    @Setting(value = "average interval between two polls of RDS", defaultValue = "15s")
        Duration poll) {
  private static final Duration SHORTEST_POLL = Duration.ofSeconds(1);
  private static final Duration MAX_DEADLINE = Duration.ofDays(7);

  /**
   * Refuses polls that are so frequent that they use up the account's calls, and waits without an
   * end.
   */
  public WaitSettings {
    SettingProblems found = new SettingProblems();
    if (poll.compareTo(SHORTEST_POLL) < 0 || poll.compareTo(MAX_DEADLINE) > 0) {
      found.add("poll", "found " + poll.toMillis() + "ms, expected 1s to 7d: RDS takes minutes");
    }
    if (deadline.isZero() || deadline.isNegative() || deadline.compareTo(MAX_DEADLINE) > 0) {
      found.add(
          "deadline", "found " + deadline.toMillis() + "ms, expected more than 0s, 7d at most");
    }
    found.throwIfAny();
  }

  /** The limit of an operation that begins now. */
  public TimeLimit begin(Time time) {
    return TimeLimit.of(time, deadline, "rds.wait.deadline");
  }
}
