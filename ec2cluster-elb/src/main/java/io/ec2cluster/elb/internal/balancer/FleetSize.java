package io.ec2cluster.elb.internal.balancer;

/**
 * How large the fleet should be, from sources other than the load balancer. Safe for use by several
 * threads.
 */
@FunctionalInterface
public interface FleetSize {
  /**
   * How many instances the fleet has at least; 0 if this is not known.
   *
   * @throws io.ec2cluster.EnvironmentException if the source does not answer
   */
  long atLeast() throws InterruptedException;

  /** A fleet of unknown size. */
  static FleetSize unknown() {
    return () -> 0;
  }
}
