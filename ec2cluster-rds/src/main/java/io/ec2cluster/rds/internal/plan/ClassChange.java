package io.ec2cluster.rds.internal.plan;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.rds.internal.api.ClassChangeTime;
import io.ec2cluster.rds.internal.api.DbInstance;
import io.ec2cluster.rds.internal.api.RdsApi;
import io.ec2cluster.rds.internal.api.RequestOutcome;
import io.ec2cluster.rds.internal.fleet.FleetWaiter;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.util.List;
import java.util.Optional;

/**
 * Gives one instance another class, and waits until it has it.
 *
 * @param api RDS
 * @param waiter waits
 * @param instance the instance
 * @param to the class
 * @param when when RDS should do it
 */
public record ClassChange(
    RdsApi api, FleetWaiter waiter, String instance, String to, ClassChangeTime when) {
  public Step step(String from) {
    return Step.named("change the class of " + instance)
        .description(
            "Change the class of %s from %s to %s %s"
                .formatted(
                    instance,
                    from,
                    to,
                    when == ClassChangeTime.IMMEDIATELY
                        ? "at once: it is out of service for some minutes"
                        : "in its maintenance window"))
        .action(this::change);
  }

  /** Refuses a change that would take the instance's pending modifications along. */
  public static void checkAlone(DbInstance instance, ClassChangeTime when) {
    Optional<String> objection = instance.againstClassChange();
    if (when == ClassChangeTime.IMMEDIATELY && objection.isPresent()) {
      throw new RefusedException(objection.get());
    }
  }

  private void change(StepContext step) throws InterruptedException {
    FleetWaiter.Goal goal = WaitConditions.instanceClass(to, when);
    while (true) {
      Optional<DbInstance> found = waiter.poll().find(instance);
      if (goal.isReached(found)) {
        return;
      }
      found.ifPresent(now -> checkAlone(now, when));
      RequestOutcome answer = api.changeClass(instance, to, when);
      if (answer == RequestOutcome.ACCEPTED) {
        waiter.await(step, List.of(instance), goal);
        return;
      }
      if (answer != RequestOutcome.NOT_NOW) {
        throw new EnvironmentException(
            "cannot change the class of %s: RDS does not know it any more. Nothing was changed"
                .formatted(instance));
      }
      waitForBetterState(step);
    }
  }

  private void waitForBetterState(StepContext step) {
    Optional<DbInstance> found = waiter.poll().find(instance);
    found.ifPresent(waiter::checkHealth);
    String state = found.map(DbInstance::state).orElse("not there");
    waiter.pauseFor(step, "%s is %s, which takes no change of class".formatted(instance, state));
  }
}
