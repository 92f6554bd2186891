package io.ec2cluster.e2e.support;

import io.ec2cluster.cli.DyingProgram.Moment;
import io.ec2cluster.testing.standin.Signals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Three nodes with real servers of an engine, over the local back end: what every engine's life
 * needs of them. Closing it ends them.
 *
 * @param <N> its nodes
 */
public interface LifecycleNodes<N extends LifecycleNodes.Member> extends AutoCloseable {
  /** A node. */
  interface Member {
    String id();

    String address();

    /** Where its files are. */
    Path folder();
  }

  /** Starts a command in a process. */
  ToolRun start(N node, String... command);

  /** What else the commands of a node have in their environment from now on. */
  void environment(N node, Map<String, String> variables);

  /** Where the cluster's files are. */
  Path folder();

  /** Runs a command to its end, on a thread unless it needs a process. */
  ToolResult run(N node, String... command);

  /** Runs a command until it exits with code 0, for a minute at most; its result. */
  default ToolResult awaitSuccess(N node, String... command) {
    long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
    ToolResult result = run(node, command);
    while (result.exitCode() != 0 && System.nanoTime() - end < 0) {
      Eventually.pause();
      result = run(node, command);
    }
    return result.expect(0);
  }

  /** Runs a command in a process that is killed at a step. */
  ToolResult killed(N node, Moment moment, int step, String... command);

  /** Starts init on all of them at the same instant. */
  default List<ToolResult> initAtOnce(List<N> nodes) {
    List<ToolRun> runs = nodes.stream().map(node -> start(node, "init")).toList();
    return runs.stream().map(ToolRun::await).toList();
  }

  /** Ends a server in order, as an init system would. */
  void stop(N node);

  void kill(N node);

  /** Kills everything on a machine at once: the server, its agent and the agent's watchdog. */
  default void die(N node, ToolRun agent) {
    agent.process().destroyForcibly();
    Watchdogs.below(node.folder()).forEach(ProcessHandle::destroyForcibly);
    kill(node);
  }

  /** Stops every process of a node's server where it stands; it accepts connections and is mute. */
  void freeze(N node) throws IOException, InterruptedException;

  /** Lets a frozen server go on. */
  void thaw(N node) throws IOException, InterruptedException;

  /** Freezes everything on a machine: the server, its agent and the agent's watchdog. */
  default void freeze(N node, ToolRun agent) throws IOException, InterruptedException {
    freeze(node);
    Signals.freeze(besideServer(node, agent));
  }

  /** Lets everything on a frozen machine go on. */
  default void thaw(N node, ToolRun agent) throws IOException, InterruptedException {
    thaw(node);
    Signals.send("CONT", besideServer(node, agent));
  }

  private static ProcessHandle[] besideServer(Member node, ToolRun agent) {
    List<ProcessHandle> processes = new ArrayList<>(Watchdogs.below(node.folder()));
    processes.add(agent.process().toHandle());
    return processes.toArray(ProcessHandle[]::new);
  }

  boolean isRunning(N node);

  /** Whether its server says so. */
  boolean isPrimary(N node);

  /** How many replicas a primary's server knows: that which left is no longer one of them. */
  int replicasKnownBy(N primary);

  /** Asserts that what is written on the primary is read on its replicas. */
  void assertReplicates(N primary, List<N> replicas);

  /** The zone file of the local back end. */
  String zone() throws IOException;

  @Override
  void close() throws IOException;
}
