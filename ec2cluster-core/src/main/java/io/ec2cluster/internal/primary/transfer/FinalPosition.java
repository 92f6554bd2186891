package io.ec2cluster.internal.primary.transfer;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.primary.admission.TakeoverChecks;
import io.ec2cluster.internal.primary.election.PromotionVerdict;
import io.ec2cluster.internal.primary.failover.TakeoverPriority;
import io.ec2cluster.spi.Check;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.Position;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.Standing;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The final position of a primary that hands its role over. The candidate must have all data up to
 * it. The primary waits for the candidate to reach it, and the candidate waits for itself.
 */
final class FinalPosition {
  private static final Duration RECEIVE_TIMEOUT = Duration.ofSeconds(30);

  private final EngineNode node;
  private Optional<Position> last = Optional.empty();

  FinalPosition(EngineNode node) {
    this.node = node;
  }

  /** The final position of this node's stopped engine, in the form of the role record. */
  String recorded() {
    last = last.or(this::ofStopped);
    return last.map(Position::recorded).orElse(TakeoverPriority.UNTOLD);
  }

  /** The same position in the engine's notation, once it is {@link #recorded}. */
  Optional<String> shown() {
    return last.map(Position::text);
  }

  /**
   * Checks, before anything is changed, that the engine can shut down cleanly or has done so.
   *
   * @throws RefusedException if there can be no final position
   */
  void requirePossible() {
    Probe probe = node.probe();
    if (probe.running() == Probe.Running.UNKNOWN) {
      throw new RefusedException(
          "the engine runs here and does not answer ("
              + probe.description()
              + "), so that it cannot stop in order, which a handover needs: run again once it"
              + " answers, or stop this node and run 'ec2cluster promote' on a replica");
    }
    if (probe.running() == Probe.Running.NO) {
      Standing standing = node.standing();
      if (!isKnown(standing)) {
        throw new RefusedException(
            notInOrder(standing)
                + ": there is nothing to hand over. 'ec2cluster init' here brings the primary back,"
                + " 'ec2cluster promote' on a replica replaces it");
      }
    }
  }

  private static boolean isKnown(Standing standing) {
    return standing.answer() == Standing.Answer.UNTOLD || standing.position().isPresent();
  }

  private static String notInOrder(Standing standing) {
    return "the engine did not stop in order, so that its final position is not known ("
        + standing.description()
        + ")";
  }

  /**
   * On the primary: waits until the candidate has all data.
   *
   * @param leftToCandidate whether to skip the wait, because the candidate checks its own position
   */
  Step received(Supplier<Member> candidate, BooleanSupplier leftToCandidate) {
    return Step.named("wait until the candidate has everything")
        .description("Compare the final position of this node with that of " + candidate.get())
        .action(step -> {
          if (leftToCandidate.getAsBoolean()) {
            step.progress("its agent checks that before it takes over");
          } else {
            awaitReceived(candidate.get(), step);
          }
        });
  }

  private void awaitReceived(Member candidate, StepContext step) throws InterruptedException {
    last = ofStopped();
    if (last.isEmpty()) {
      step.skipped(
          "this engine reports no positions: that " + candidate + " has everything is not proven");
      return;
    }
    step.await(
        candidate + " to reach " + last.get().text(),
        RECEIVE_TIMEOUT,
        () -> hasReached(candidate, last.get()));
  }

  /** The final position; empty only if the engine never reports positions. */
  private Optional<Position> ofStopped() {
    Standing standing = node.standing();
    if (!isKnown(standing)) {
      throw new EnvironmentException(notInOrder(standing) + ": no replica is asked to take over");
    }
    return standing.position();
  }

  /**
   * Whether the candidate has all data. On another timeline its data differs, however far it goes.
   */
  private boolean hasReached(Member candidate, Position last) {
    Standing standing = node.standingOf(candidate);
    return standing.answer() == Standing.Answer.UNTOLD
        || (standing.position().isPresent()
            && standing.position().get().timeline() == last.timeline()
            && standing.position().get().reaches(last));
  }

  /**
   * On the candidate: waits until this node has all data. If the role is not being handed over,
   * there is nothing to do.
   *
   * @param verdict supplies the verdict that allows the promotion, once there is one
   * @param known supplies this node's position if that has just been read
   * @param found is given each later position
   */
  static Step reached(
      EngineNode node,
      Supplier<Optional<PromotionVerdict.Allowed>> verdict,
      Supplier<Optional<Position>> known,
      Consumer<Position> found,
      boolean force) {
    Predicate<Position> hasReached =
        wanted -> {
          Standing own = node.standing();
          own.position().ifPresent(found);
          return TakeoverChecks.hasReceived(own, wanted);
        };
    return Step.named("reach the final position")
        .description("Wait until this node has everything that a primary which hands over has")
        .check(step ->
            verdict.get().filter(allowed -> allowed.atLeast().isEmpty()).isPresent()
                ? Check.State.DONE
                : Check.State.DECIDED_BY_ACT)
        .action(step -> {
          Position wanted = parsed(verdict.get().orElseThrow().atLeast().orElseThrow());
          if (known.get().filter(own -> own.reaches(wanted)).isPresent()) {
            return;
          }
          if (!force) {
            step.await(
                "this node to reach " + wanted.text(),
                RECEIVE_TIMEOUT,
                () -> hasReached.test(wanted));
          } else if (!hasReached.test(wanted)) {
            step.skipped(
                "forced: the primary handed over at %s, what this node lacks of that is lost"
                    .formatted(wanted.text()));
          }
        });
  }

  private static Position parsed(String recorded) {
    return Position.parse(recorded)
        .orElseThrow(() ->
            new EnvironmentException(
                "the handover's position '"
                    + recorded
                    + "' in the role record cannot be read: expected <timeline>:<offset>"));
  }
}
