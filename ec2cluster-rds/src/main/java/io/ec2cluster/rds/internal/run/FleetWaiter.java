package io.ec2cluster.rds.internal.run;

import com.google.common.collect.Comparators;
import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.rds.internal.api.AwsClientFactory;
import io.ec2cluster.rds.internal.api.DbInstance;
import io.ec2cluster.rds.internal.api.RdsApi;
import io.ec2cluster.rds.internal.run.Progress.Wait;
import io.ec2cluster.rds.internal.settings.RdsSettings;
import io.ec2cluster.rds.internal.settings.WaitSettings;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Pauses between a command's passes, until its deadline. It pauses for irregular times, and reports
 * each instance when its state changes and once a minute. For use by one thread.
 */
final class FleetWaiter {
  private static final Duration REPORT_INTERVAL = Duration.ofMinutes(1);

  private static final String REPEAT =
      "RDS goes on with what it was asked for; the same command again picks up where it stands";

  /** The last report about an instance, and its time. */
  private record Line(String state, Duration at) {}

  private final RdsApi api;
  private final RandomGenerator random;
  private final Duration poll;
  private final TimeLimit deadline;
  private final Map<String, Line> lines = new HashMap<>();

  FleetWaiter(OperationContext context, Optional<String> region) {
    WaitSettings settings = context.settings(RdsSettings.class).waiting();
    this.api = AwsClientFactory.open(context, region);
    this.random = context.random();
    this.poll = settings.poll();
    this.deadline = settings.begin(context.time());
  }

  /**
   * Says what is waited for, and pauses.
   *
   * @throws DeadlineException if the command's time is over
   * @throws InterruptedOperationException if the thread was interrupted; its flag is set
   */
  void pause(StepContext step, List<Wait> waits) {
    waits.forEach(wait -> report(step, wait));
    if (deadline.isOver()) {
      throw new DeadlineException(
          "%s were not enough (rds: wait: deadline): %s. %s"
              .formatted(TimeLimit.rounded(deadline.most()), describe(waits), REPEAT));
    }
    Duration jittered = Duration.ofNanos(poll.toNanos() / 2 + random.nextLong(poll.toNanos()));
    try {
      step.time().sleep(Comparators.min(jittered, deadline.left()));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedOperationException(
          "interrupted while waiting: %s. %s".formatted(describe(waits), REPEAT), interrupted);
    }
  }

  /** Throws if an instance is in a state that does not end by waiting. */
  void checkHealth(DbInstance instance) {
    if (instance.isInTrouble()) {
      throw new EnvironmentException(
          "%s is in the state '%s', out of which no waiting leads. RDS's events of the last hour: %s"
              .formatted(instance.id(), instance.state(), events(instance)));
    }
  }

  /** If the events cannot be read, the state is reported all the same. */
  private String events(DbInstance instance) {
    try {
      List<String> events = api.events(instance.id());
      return events.isEmpty() ? "none" : "\n  " + String.join("\n  ", events);
    } catch (EnvironmentException unreadable) {
      return "not readable (%s)".formatted(unreadable.getMessage());
    }
  }

  private void report(StepContext step, Wait wait) {
    Duration now = deadline.waited();
    Line last = lines.get(wait.id());
    if (last == null
        || !last.state().equals(wait.state())
        || now.minus(last.at()).compareTo(REPORT_INTERVAL) >= 0) {
      step.progress(deadline.words(wait.id() + ": " + wait.state()));
      lines.put(wait.id(), new Line(wait.state(), now));
    }
  }

  private static String describe(List<Wait> waits) {
    return waits.isEmpty()
        ? "RDS's descriptions of the fleet contradict each other"
        : waits.stream()
            .map(wait -> "%s is %s, not %s".formatted(wait.id(), wait.state(), wait.goal()))
            .collect(Collectors.joining("; "));
  }
}
