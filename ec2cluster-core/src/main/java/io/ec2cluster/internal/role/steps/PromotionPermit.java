package io.ec2cluster.internal.role.steps;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.plan.NodeLock;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Step;
import java.util.List;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * Tells the boot guard that a promotion itself is starting the server's unit, as it must if the
 * server has died halfway. The permit is a lock, so it ends with the process that gave it.
 */
public final class PromotionPermit {
  private static final String ASKING = "lease check";

  private final OperationContext context;

  public PromotionPermit(OperationContext context) {
    this.context = context;
  }

  /** The same steps, each of which gives the permit while it acts. */
  List<Step> during(List<Step> promotion) {
    return promotion.stream()
        .map(
            part ->
                part.withAction(
                    step -> {
                      Optional<NodeLock> permit = give();
                      try {
                        part.action().run(step);
                      } finally {
                        permit.ifPresent(PromotionPermit::withdraw);
                      }
                    }))
        .toList();
  }

  /** A server that runs needs no permit, so a failure does not stop the promotion. */
  private Optional<NodeLock> give() {
    try {
      return Optional.of(lock("promote"));
    } catch (NodeLock.HeldException | EnvironmentException failure) {
      LoggerFactory.getLogger(PromotionPermit.class).debug("no permit for the guard", failure);
      return Optional.empty();
    }
  }

  /** The lock is gone even if closing it fails, so the step keeps its own result. */
  private static void withdraw(NodeLock permit) {
    try {
      permit.close();
    } catch (EnvironmentException failure) {
      LoggerFactory.getLogger(PromotionPermit.class)
          .debug("the permit's file is unusable", failure);
    }
  }

  /** Whether a step of a promotion is acting now. False for a user who may not open the lock. */
  public boolean isGiven() {
    try {
      lock(ASKING).close();
      return false;
    } catch (NodeLock.HeldException held) {
      return !held.holder().contains(ASKING);
    } catch (EnvironmentException closed) {
      return false;
    }
  }

  private NodeLock lock(String operation) {
    return NodeLock.acquire(
        context.stateDirectory(),
        context.cluster() + ".promotion",
        context.cloud().metadata().instanceId(),
        operation,
        context.time());
  }
}
