package io.ec2cluster.internal.demo;

import io.ec2cluster.spi.OperationContext;
import java.util.Set;

/**
 * The engine-specific part of a {@link RoleDemo}. From the context it may use only the programs,
 * the clock, the progress and the engine's settings, because there is no cluster, no metadata and
 * no back end. Stateless and thread-safe.
 */
public interface DemoEngine {
  /** The engine's id. */
  String id();

  /** What the demonstration shows, in one sentence for the help. */
  String summary();

  /**
   * Finds the engine's software or downloads it.
   *
   * @param fetch whether to download it even if it is installed
   * @throws io.ec2cluster.EnvironmentException if it is missing and cannot be downloaded; the
   *     message says what to install
   */
  DemoServers prepare(OperationContext context, boolean fetch) throws InterruptedException;

  /**
   * Ends every process of a node's server at once, whatever its state, because its data is about to
   * be deleted. Does nothing if none is running.
   *
   * @throws io.ec2cluster.EnvironmentException if a process is still running after some seconds
   */
  void stop(OperationContext context, DemoNode node) throws InterruptedException;

  /** The programs that a node may run beside its server, and that outlive it. None by default. */
  default Set<String> companions() {
    return Set.of();
  }
}
