package io.ec2cluster.internal.demo;

/** The course of a {@link Demonstration}. Not thread-safe. */
public interface DemoShow {
  /**
   * Runs the show.
   *
   * @throws io.ec2cluster.Ec2ClusterException if something does not go as expected; the message
   *     says why
   */
  void run() throws InterruptedException;

  /** Shows the state that {@link #run} has led to. Does nothing by default. */
  default void sayState() throws InterruptedException {}

  /** Shows what happens when the primary dies, and the state then. Does nothing by default. */
  default void failOver() throws InterruptedException {}

  /** Tells the user how to examine the servers that were left running. */
  void sayHowToLook();
}
