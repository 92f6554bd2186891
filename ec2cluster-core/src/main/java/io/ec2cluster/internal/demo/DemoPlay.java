package io.ec2cluster.internal.demo;

import io.ec2cluster.spi.OperationContext;
import java.util.Set;
import java.util.function.Function;

/**
 * What a {@link Demonstration} shows, and with which servers. From the context it may use only the
 * programs, the clock, the progress and the engine's settings, because there is no cluster, no
 * metadata and no back end. Stateless and thread-safe.
 */
public interface DemoPlay {
  /** The engine's id. */
  String id();

  /** What the demonstration shows, in one sentence for the help. */
  String summary();

  /** The number of nodes that it needs. */
  int nodes();

  /** Whether it can show how a replica takes over from a dead primary. False by default. */
  default boolean failsOver() {
    return false;
  }

  /**
   * Finds the engine's software or downloads it.
   *
   * @param fetch whether to download it even if it is installed
   * @return creates the show for a cluster of nodes
   * @throws io.ec2cluster.EnvironmentException if it is missing and cannot be downloaded; the
   *     message says what to install
   */
  Function<DemoCluster, DemoShow> prepare(OperationContext context, boolean fetch)
      throws InterruptedException;

  /**
   * Ends every process of a node at once, whatever its state, because its data is about to be
   * deleted. Does nothing if none is running.
   *
   * @throws io.ec2cluster.EnvironmentException if a process is still running after some seconds
   */
  void stop(OperationContext context, DemoNode node) throws InterruptedException;

  /** As {@link DemoEngine#companions}. */
  default Set<String> companions() {
    return Set.of();
  }
}
