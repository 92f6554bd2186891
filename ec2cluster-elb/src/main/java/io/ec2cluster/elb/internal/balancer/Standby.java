package io.ec2cluster.elb.internal.balancer;

import io.ec2cluster.UsageException;
import io.ec2cluster.spi.StepContext;
import java.util.Optional;

/**
 * Keeps the instance's group from replacing it while it is out of its load balancers: the standby
 * of an Auto Scaling group. For use by one thread.
 */
public interface Standby {
  /**
   * The group into whose standby the instance may be put. Empty if there is none, or if the
   * instance is in standby already, which somebody else ends.
   *
   * @throws io.ec2cluster.RefusedException if the group's minimum size does not allow it
   * @throws io.ec2cluster.EnvironmentException if the group cannot be asked
   */
  Optional<String> group() throws InterruptedException;

  /**
   * The group that may replace the instance while it is out, because it judges health by the load
   * balancers; empty if there is none.
   *
   * @throws io.ec2cluster.EnvironmentException if the group cannot be asked
   */
  default Optional<String> replacing() throws InterruptedException {
    return Optional.empty();
  }

  /**
   * Puts the instance into standby. Does nothing if it is there already.
   *
   * @throws io.ec2cluster.RefusedException if the group does not allow it
   */
  void enter(String group, StepContext step) throws InterruptedException;

  /**
   * Ends the standby. If the instance is still entering it, waits for that first. Does nothing if
   * the instance is not in standby.
   */
  void exit(String group, StepContext step) throws InterruptedException;

  /** The standby of an instance without a group. */
  static Standby none() {
    return new Standby() {
      @Override
      public Optional<String> group() {
        return Optional.empty();
      }

      @Override
      public void enter(String group, StepContext step) {
        throw new IllegalStateException("there is no group");
      }

      @Override
      public void exit(String group, StepContext step) {
        throw new UsageException(
            "this instance was put into standby in the Auto Scaling group %s, and this back end knows no such group: expected cloud: aws"
                .formatted(group));
      }
    };
  }
}
