package io.ec2cluster.internal.primary.transfer;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.os.text.Sizes;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.Position;
import io.ec2cluster.spi.Standing;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Waits for lagging replicas while the primary still serves, because clients would wait for them
 * after its stop. Lag is measured in time: how long a replica takes to apply what the primary has
 * now.
 *
 * @param required whether the handover fails if a replica does not catch up within the deadline
 */
record HandoverCatchUp(EngineNode node, Duration deadline, boolean required) {
  private static final Duration SHORT_LAG = Duration.ofMillis(200);

  /** Under steady writes a replica may get no closer, and clients then wait this long at most. */
  private static final Duration LONGEST_LAG = Duration.ofSeconds(2);

  /** A primary's log may end within a record, which no replica can apply until the rest follows. */
  private static final long PARTIAL_RECORD = 64 << 10;

  /** A busy replica can miss one question. */
  private static final int MOST_SILENCES = 2;

  private static final Duration PAUSE = Duration.ofMillis(100);

  /** The step that waits for these replicas, one after the other. */
  Step step(String name, Supplier<List<Member>> replicas) {
    return Step.named(name)
        .description("Wait until the replicas that clients will depend on have applied the data")
        .action(step -> {
          TimeLimit limit = TimeLimit.of(step.time(), deadline, "--deadline");
          try {
            for (Member replica : replicas.get()) {
              awaitShortLag(replica, limit, step);
            }
          } catch (DeadlineException | RefusedException behind) {
            if (required) {
              throw behind;
            }
            step.skipped("a replica has not caught up, so clients may have to wait for it");
          }
        });
  }

  private void awaitShortLag(Member replica, TimeLimit limit, StepContext step)
      throws InterruptedException {
    Duration before = deadline;
    Duration lag = measureLag(replica, limit, step);
    while (lag.compareTo(SHORT_LAG) > 0
        && (lag.compareTo(before) < 0 || lag.compareTo(LONGEST_LAG) > 0)) {
      before = lag;
      lag = measureLag(replica, limit, step);
    }
  }

  /**
   * Waits until the replica has applied what the primary has now, and returns how long that took.
   */
  private Duration measureLag(Member replica, TimeLimit limit, StepContext step)
      throws InterruptedException {
    Optional<Position> target = node.standing().position();
    long begun = step.time().nanos();
    int silences = 0;
    while (target.isPresent()) {
      long asked = step.time().nanos();
      Standing standing = node.standingOf(replica);
      silences = standing.answer() == Standing.Answer.NO ? silences + 1 : 0;
      if (silences == MOST_SILENCES) {
        throw new RefusedException(
            standing.description() + ". Nothing was stopped, and this node goes on as the primary");
      }
      // What a replica does not report is left to the checks after the stop.
      long behind = standing.applied().map(at -> at.behind(target.get()).orElse(0)).orElse(0L);
      boolean inBytes = target.get().inBytes();
      if (silences == 0 && behind <= (inBytes ? PARTIAL_RECORD : 0)) {
        return Duration.ofNanos(asked - begun);
      }
      if (limit.isOver()) {
        throw new DeadlineException(
            "%s has not caught up within %s: nothing was stopped, and this node goes on as the primary. Run this again when fewer writes are under way, or with a longer --deadline"
                .formatted(replica, TimeLimit.rounded(deadline)));
      }
      step.progress(
          limit.words(
              "waiting for %s, which is %s behind"
                  .formatted(
                      replica.instanceId(), inBytes ? Sizes.text(behind) : behind + " changes")));
      step.time().sleep(PAUSE);
    }
    return Duration.ZERO;
  }
}
