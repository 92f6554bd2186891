package io.ec2cluster.elb.internal.commands;

import io.ec2cluster.spi.StepContext;

/** What a roll or a rollback adds to the restart of an instance. */
interface ReleaseChange {
  ReleaseChange NONE = new ReleaseChange() {};

  /** Precedes the description of the restart. */
  default String description() {
    return "";
  }

  /** Whether {@link #beforeRestart} installs a release. A failure there says nothing about that. */
  default boolean deploys() {
    return false;
  }

  /** Whether the restart is no longer wanted. Asked until the service is touched. */
  default boolean isCancelled() {
    return false;
  }

  /**
   * Whether the disk may have the wanted release already, while {@link #beforeRestart} is not safe
   * to repeat. The service is then restarted as it is first, and {@link #verify} decides.
   */
  default boolean mayBeInPlace() throws InterruptedException {
    return false;
  }

  /** Whether the release that serves after a failure may get requests. */
  default boolean mayServe() throws InterruptedException {
    return true;
  }

  /** Called once the instance is drained. After a failure the service is not restarted. */
  default void beforeRestart() throws InterruptedException {}

  /** Called once the service is healthy. Throws if it serves another release. */
  default void verify(StepContext step) throws InterruptedException {}

  /** Called when the restart has succeeded. */
  default void completed() {}
}
