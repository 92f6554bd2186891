package io.ec2cluster.rds.internal.fleet;

import com.google.common.collect.Comparators;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.rds.internal.api.DbInstance;
import io.ec2cluster.rds.internal.api.RdsApi;
import io.ec2cluster.spi.StepContext;
import io.ec2cluster.spi.TimeLimit;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Waits for instances until the operation's deadline. It polls at irregular intervals, and reports
 * each instance when its state changes and once a minute. If waiting cannot help, it ends at once.
 * For use by one thread.
 */
public final class FleetWaiter {
  private static final Duration REPORT_INTERVAL = Duration.ofMinutes(1);

  /**
   * How many polls in a row must show that somebody else undoes the goal. One or two may be out of
   * date.
   */
  private static final int POLLS_UNTIL_UNDONE = 6;

  private final RdsApi api;
  private final Supplier<Fleet> reader;
  private final RandomGenerator random;
  private final Duration poll;
  private final TimeLimit deadline;

  public FleetWaiter(
      RdsApi api,
      Supplier<Fleet> reader,
      RandomGenerator random,
      Duration poll,
      TimeLimit deadline) {
    this.api = api;
    this.reader = reader;
    this.random = random;
    this.poll = poll;
    this.deadline = deadline;
  }

  /** The goal of a wait. */
  public interface Goal {
    /** Whether an instance, as one poll found it, has reached the goal. */
    boolean isReached(Optional<DbInstance> instance);

    /** The goal as text, such as {@code available}. */
    String description();

    /** Whether an instance is moving away from the goal, or has done so. */
    boolean isUndone(Optional<DbInstance> instance);

    /** Whether a state that does not end by waiting ends the wait. */
    default boolean failsOnTrouble() {
      return true;
    }
  }

  /** Sees every poll of a wait. */
  public interface PollListener {
    /** Called for every poll. An exception ends the wait. */
    void onPoll(StepContext step, Fleet fleet) throws InterruptedException;
  }

  /** Polls once. */
  public Fleet poll() {
    return reader.get();
  }

  /** How long the operation has been running. */
  public Duration elapsed() {
    return deadline.waited();
  }

  /**
   * Waits until every instance has reached its goal.
   *
   * @throws DeadlineException if they have not reached it in time, or if somebody else undoes it
   * @throws EnvironmentException if one is in a state that does not end by waiting
   * @throws InterruptedOperationException if the thread was interrupted; its flag is set
   */
  public void await(StepContext step, List<String> ids, Goal goal) throws InterruptedException {
    await(step, ids, goal, (running, fleet) -> {});
  }

  /** Like {@link #await(StepContext, List, Goal)}, with a listener for every poll. */
  public void await(StepContext step, List<String> ids, Goal goal, PollListener listener)
      throws InterruptedException {
    Map<String, Line> lines = new HashMap<>();
    Multiset<String> undone = HashMultiset.create();
    while (true) {
      Fleet fleet = reader.get();
      listener.onPoll(step, fleet);
      List<String> missing = ids.stream().filter(id -> !goal.isReached(fleet.find(id))).toList();
      missing.forEach(id -> report(step, id, fleet.find(id), lines));
      if (missing.isEmpty()) {
        return;
      }
      if (goal.failsOnTrouble()) {
        missing.forEach(id -> fleet.find(id).ifPresent(this::checkHealth));
      }
      checkUndone(ids, fleet, goal, undone);
      pauseWithin(step, deadline.most(), () -> states(missing, fleet, goal));
    }
  }

  private static void checkUndone(
      List<String> ids, Fleet fleet, Goal goal, Multiset<String> undone) {
    for (String id : ids) {
      undone.setCount(id, goal.isUndone(fleet.find(id)) ? undone.count(id) + 1 : 0);
      if (undone.count(id) >= POLLS_UNTIL_UNDONE) {
        throw new DeadlineException(
            "%s is %s in %d polls in a row, and was to be %s: somebody else changes the fleet. The same command continues when it is run again"
                .formatted(id, state(fleet.find(id)), POLLS_UNTIL_UNDONE, goal.description()));
      }
    }
  }

  /**
   * Says what is in the way, and pauses before the next poll.
   *
   * @param obstacle what is still missing, as text
   */
  public void pauseFor(StepContext step, String obstacle) {
    step.progress(deadline.words(obstacle));
    pauseWithin(step, deadline.most(), () -> obstacle);
  }

  /**
   * Pauses before the next poll, but not longer than a given time.
   *
   * @param most the longest pause
   */
  public void pauseWithin(StepContext step, Duration most, Supplier<String> left) {
    Duration jittered = Duration.ofNanos(poll.toNanos() / 2 + random.nextLong(poll.toNanos()));
    pause(step, Comparators.min(jittered, most), left);
  }

  /** Throws if the operation's deadline is over. */
  private void giveUpIfOver(Supplier<String> left) {
    if (deadline.isOver()) {
      throw new DeadlineException(
          "%s were not enough (rds: wait: deadline): %s. RDS goes on with what it was asked for; the same command again picks up where it stands"
              .formatted(TimeLimit.rounded(deadline.most()), left.get()));
    }
  }

  /**
   * Pauses for a time, or until the operation's deadline.
   *
   * @param left what is still missing, as text
   */
  public void pause(StepContext step, Duration pause, Supplier<String> left) {
    giveUpIfOver(left);
    Duration rest = deadline.left();
    try {
      step.time().sleep(Comparators.min(pause, rest));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedOperationException(
          "interrupted while waiting: %s. RDS goes on with what it was asked for; the same command again picks up where it stands"
              .formatted(left.get()),
          interrupted);
    }
  }

  /** Throws if an instance is in a state that does not end by waiting. */
  public void checkHealth(DbInstance instance) {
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

  private void report(
      StepContext step, String id, Optional<DbInstance> found, Map<String, Line> lines) {
    String state = state(found);
    Duration now = deadline.waited();
    boolean warnedRecently =
        Optional.ofNullable(lines.get(id))
            .filter(last -> last.state().equals(state))
            .filter(last -> now.minus(last.at()).compareTo(REPORT_INTERVAL) < 0)
            .isPresent();
    if (!warnedRecently) {
      step.progress(deadline.words(id + ": " + state));
      lines.put(id, new Line(state, now));
    }
  }

  private static String states(List<String> missing, Fleet fleet, Goal goal) {
    return missing.stream()
        .map(id -> "%s is %s, not %s".formatted(id, state(fleet.find(id)), goal.description()))
        .collect(Collectors.joining("; "));
  }

  private static String state(Optional<DbInstance> found) {
    return found.map(FleetWaiter::state).orElse("not there");
  }

  private static String state(DbInstance instance) {
    return instance
        .pendingClass()
        .map(pending -> instance.state() + ", class " + instance.instanceClass() + " to " + pending)
        .orElseGet(instance::state);
  }

  /** The last report about an instance, and its time. */
  private record Line(String state, Duration at) {}
}
