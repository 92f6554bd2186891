package io.ec2cluster.internal.primary.steps;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.plan.NestedStepContext;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The context of a replica's step, whose waits end when its primary is replaced. They would be in
 * vain, and hold the node's lock, which following the new primary and becoming it both need.
 */
final class ReplicaStepContext extends NestedStepContext {
  /** Waiting nodes share the request limit of Route 53. */
  private static final Duration READ_EVERY = Duration.ofSeconds(5);

  private final OperationContext context;
  private final Supplier<Assignment> assignment;
  private long read;

  private ReplicaStepContext(
      StepContext outer, OperationContext context, Supplier<Assignment> assignment) {
    super(outer);
    this.context = context;
    this.assignment = assignment;
    this.read = outer.time().nanos();
  }

  /** The same steps, each of which acts in such a context. */
  static List<Step> around(
      List<Step> steps, OperationContext context, Supplier<Assignment> assignment) {
    return steps.stream()
        .map(step ->
            step.withAction(
                outer -> step.action().run(new ReplicaStepContext(outer, context, assignment))))
        .toList();
  }

  @Override
  public void await(String what, Duration deadline, BooleanSupplier condition)
      throws InterruptedException {
    outer.await(what, deadline, () -> holds(condition));
  }

  @Override
  public void await(String what, Duration deadline, String option, BooleanSupplier condition)
      throws InterruptedException {
    outer.await(what, deadline, option, () -> holds(condition));
  }

  private boolean holds(BooleanSupplier condition) {
    if (condition.getAsBoolean()) {
      return true;
    }
    if (time().nanos() - read < READ_EVERY.toNanos()) {
      return false;
    }
    read = time().nanos();
    Optional<RoleRecord> later = RoleSteps.recordAfter(context, assignment.get());
    if (later.filter(record -> record.epoch() <= assignment.get().epoch()).isPresent()) {
      throw new RefusedException(RoleSteps.OFFERED);
    } else if (later.isPresent()) {
      throw new EnvironmentException(
          "the primary %s was replaced meanwhile by %s: run this again, or let the agent follow it"
              .formatted(assignment.get().primary().instanceId(), later.get().owner()));
    }
    return false;
  }

  @Override
  public void skipped(String why) {
    outer.skipped(why);
  }
}
