package io.ec2cluster.internal.primary.failover;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** For which replicas the commits of this node's engine wait while it is the primary. */
public interface SynchronousCommits {
  /** How many replicas each commit has to wait for; 0 if none. Sends no requests. */
  int replicas();

  /**
   * The members that commits can wait for, whether or not they could take over; empty while that is
   * not known. Sends no requests.
   */
  Optional<Set<String>> connected();

  /**
   * Makes commits wait for {@link #replicas()} of these replicas, or for all if there are fewer.
   *
   * @return completes with true once as many of them have every earlier commit; with false if that
   *     failed, and then some commits may wait for these replicas and others for those before
   */
  CompletableFuture<Boolean> await(Set<String> instanceIds);

  /** Whether the server was stopped in order, and has not served since. Sends no requests. */
  boolean isStopped();
}
