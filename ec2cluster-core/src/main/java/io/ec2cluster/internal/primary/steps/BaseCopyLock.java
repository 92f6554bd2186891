package io.ec2cluster.internal.primary.steps;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.coordination.Lease;
import io.ec2cluster.internal.primary.failover.TableHeartbeatStore;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.Optional;

/** One node at a time copies the primary, whose disk and network serve the clients too. */
public final class BaseCopyLock implements AutoCloseable {
  /** How long the turn of a node that has died during its copy lasts. */
  private static final Duration LENGTH = Duration.ofSeconds(15);

  private final OperationContext context;
  private Optional<Lease> held = Optional.empty();

  public BaseCopyLock(OperationContext context) {
    this.context = context;
  }

  /** Takes the turn, unless another node keeps it for half a minute. */
  public boolean tryTake() throws InterruptedException {
    held =
        context
            .coordination()
            .leases()
            .acquire(
                TableHeartbeatStore.key(context, "copy"),
                context.cloud().metadata().instanceId(),
                LENGTH,
                LENGTH.multipliedBy(2))
            .map(Lease::keptAlive);
    return held.isPresent();
  }

  /** Makes the rest of a plan wait for the turn. Without the store it goes on all the same. */
  public void addTo(Plan.Builder plan) {
    plan.finalizer("end the turn to copy", step -> close())
        .step(
            Step.named("wait for the turn to copy")
                .description("Wait until no other node copies the primary")
                .action(this::await));
  }

  private void await(StepContext step) throws InterruptedException {
    try {
      while (!tryTake()) {
        step.progress("waiting until another node has finished copying the primary");
      }
    } catch (EnvironmentException notAsked) {
      step.skipped("whether another node copies is not known: " + notAsked.getMessage());
    }
  }

  @Override
  public void close() {
    held.ifPresent(Lease::close);
    held = Optional.empty();
  }
}
