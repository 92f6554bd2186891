package io.ec2cluster.internal.cloud.aws;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.cloud.aws.Ec2Instances.Description.Known;
import io.ec2cluster.internal.cloud.aws.Ec2Instances.StopMode;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.spi.Fencing;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import software.amazon.awssdk.services.ec2.model.InstanceStateName;

/**
 * Fences a node by stopping its EC2 instance: StopInstances, then DescribeInstances until it is
 * {@code stopped} or {@code terminated}.
 *
 * <p>The first request lets the operating system shut down, so that an engine that was only cut off
 * from the network closes its files. After half of the deadline the instance is stopped without
 * that, and after three quarters by force (EC2 API reference, StopInstances: {@code
 * SkipOsShutdown}, {@code Force}). A hibernated instance is refused: it does not count as stopped,
 * and EC2 has no way to stop it. If the instance belongs to an Auto Scaling group, the group
 * replaces it once it is stopped, as after a failed health check. Thread-safe.
 */
public final class Ec2Fencing implements Fencing {
  private final Ec2Instances instances;
  private final Supplier<InstanceMetadata> self;
  private final Duration deadline;

  /**
   * Creates it for the instances of EC2.
   *
   * @param deadline how long a stop may take
   */
  public Ec2Fencing(Ec2Instances instances, Supplier<InstanceMetadata> self, Duration deadline) {
    this.instances = instances;
    this.self = self;
    this.deadline = deadline;
  }

  @Override
  public String id() {
    return "ec2";
  }

  @Override
  public void stop(String instanceId, StepContext step) throws InterruptedException {
    if (instanceId.equals(self.get().instanceId())) {
      throw new RefusedException(
          "fencing would stop "
              + instanceId
              + ", which is this node: it stops others only; nothing overrides this");
    }
    Known found = describeInstance(instanceId);
    if (proves(found)) {
      step.note(instanceId + " is " + found.state() + " already");
      return;
    }
    Stop stop = new Stop(instanceId, step, found);
    step.await(
        instanceId + " to be stopped by EC2 (asked for: it may stop later too)",
        deadline,
        "aws.fence-deadline",
        stop::isDone);
    step.note(instanceId + " is " + stop.last.state() + ": EC2 stopped it");
  }

  private Known describeInstance(String instanceId) {
    if (!(instances.describe(instanceId) instanceof Known known)) {
      throw new EnvironmentException(
          "EC2 does not know the instance "
              + instanceId
              + " in this account and region (any more, or yet): it was not stopped. Look for it"
              + " there; 'lease show' says which node the role record names");
    }
    if (known.state() == InstanceStateName.STOPPED && !proves(known)) {
      throw new RefusedException(
          instanceId
              + " is hibernated, not stopped: when it is started, its engine goes on where it was."
              + " Terminate it, or start it and stop it without hibernation; then run this again");
    }
    return known;
  }

  private static boolean proves(Known known) {
    return known.life() != OwnerLife.NOT_PROVEN;
  }

  /** The state of one stop while waiting for it. */
  private final class Stop {
    private final String instanceId;
    private final StepContext step;
    private final long start;
    private Known last;
    private Optional<StopMode> asked = Optional.empty();

    Stop(String instanceId, StepContext step, Known found) {
      this.instanceId = instanceId;
      this.step = step;
      this.start = step.time().nanos();
      this.last = found;
    }

    boolean isDone() {
      if (asked.isPresent()) {
        poll();
      }
      if (proves(last)) {
        return true;
      }
      StopMode due = due();
      if (!asked.equals(Optional.of(due))) {
        // If the instance's state did not allow the stop, the next check asks again.
        boolean accepted = instances.stop(instanceId, due);
        if (accepted) {
          asked = Optional.of(due);
        }
        step.progress(
            "%s %s %s, which is %s"
                .formatted(
                    accepted ? "asked EC2 to" : "EC2 cannot yet",
                    due.description(),
                    instanceId,
                    last.state()));
        if (!accepted) {
          poll();
        }
      }
      return proves(last);
    }

    private StopMode due() {
      Duration waited = Duration.ofNanos(step.time().nanos() - start);
      if (waited.compareTo(deadline.dividedBy(2)) < 0) {
        return StopMode.ORDERLY;
      }
      return waited.compareTo(deadline.dividedBy(4).multipliedBy(3)) < 0
          ? StopMode.ABRUPT
          : StopMode.FORCED;
    }

    private void poll() {
      Known now = Ec2Fencing.this.describeInstance(instanceId);
      if (now.state() != last.state()) {
        step.progress(instanceId + " is " + now.state() + " now");
      }
      last = now;
    }
  }
}
