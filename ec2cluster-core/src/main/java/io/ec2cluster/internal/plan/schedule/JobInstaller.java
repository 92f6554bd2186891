package io.ec2cluster.internal.plan.schedule;

import io.ec2cluster.config.ScheduledJob;
import java.util.List;

/** The scheduler on this machine, with this cluster's jobs. */
interface JobInstaller {
  /** Whether the scheduler has exactly these jobs of the cluster, as configured. */
  boolean holds(List<ScheduledJob> jobs) throws InterruptedException;

  /**
   * Checks what can be known before {@link #set} changes anything.
   *
   * @throws io.ec2cluster.Ec2ClusterException if it would fail
   */
  void check(List<ScheduledJob> jobs) throws InterruptedException;

  /**
   * Installs these jobs and removes the cluster's others. Jobs of other clusters stay. Can be
   * repeated. A job that is running at the moment continues.
   *
   * @throws io.ec2cluster.Ec2ClusterException if it fails; running again is safe
   */
  void set(List<ScheduledJob> jobs) throws InterruptedException;
}
