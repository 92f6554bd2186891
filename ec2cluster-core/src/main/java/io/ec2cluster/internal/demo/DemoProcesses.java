package io.ec2cluster.internal.demo;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Iterables;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.host.ServerKill;
import io.ec2cluster.internal.os.file.FileAccess;
import io.ec2cluster.internal.os.host.LogTail;
import io.ec2cluster.internal.os.process.Proc;
import io.ec2cluster.internal.os.state.NodeFile;
import io.ec2cluster.internal.os.threads.TimeLimit;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The agents and the proxy of a demo. They outlive the command and its terminal, and are found
 * again by the demo's paths among their arguments.
 */
final class DemoProcesses {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final DemoCluster cluster;
  private final Time time;

  DemoProcesses(DemoCluster cluster, Time time) {
    this.cluster = cluster;
    this.time = time;
  }

  /** The keys of a node's configuration for an agent and automatic failover. */
  static Map<String, Object> agentKeys(DemoNode node, int port) {
    return ImmutableMap.of(
        "failover", "automatic", "agent", ImmutableMap.of("listen", node.address() + ":" + port));
  }

  /**
   * Starts the agents, and waits until they listen.
   *
   * @param prefix what goes before each agent's command
   */
  void startAgents(int port, List<String> prefix) throws InterruptedException {
    Map<DemoNode, Process> agents = new LinkedHashMap<>();
    for (DemoNode node : cluster.nodes()) {
      agents.put(node, start(Iterables.concat(prefix, cluster.program(node, "agent")), log(node)));
    }
    for (Map.Entry<DemoNode, Process> agent : agents.entrySet()) {
      awaitPort(agent.getValue(), agent.getKey().address(), port, log(agent.getKey()));
    }
  }

  void startProxy(int writers, int readers) throws InterruptedException {
    Path log = cluster.directory().resolve("proxy.log");
    Process proxy = start(NameProxy.command(cluster.cloudDirectory(), writers, readers), log);
    awaitPort(proxy, NameProxy.ADDRESS, writers, log);
  }

  boolean areRunning() {
    return marks().stream().noneMatch(mark -> find(List.of(mark)).isEmpty());
  }

  boolean isAnyRunning() {
    return !find(marks()).isEmpty() || !find(commandMarks()).isEmpty();
  }

  /** Kills whatever this program runs as one of the nodes, such as {@code etcd run}. */
  void killCommands() {
    kill(commandMarks());
  }

  private List<String> commandMarks() {
    return cluster.nodes().stream()
        .map(node ->
            "\0--config\0%s\0--metadata\0%s\0".formatted(node.configFile(), node.metadataFile()))
        .toList();
  }

  /** Call this before the servers are stopped, or the agents would start them again. */
  void stop() throws InterruptedException {
    find(marks()).forEach(ProcessHandle::destroy);
    TimeLimit limit = TimeLimit.of(time, STOP_TIMEOUT, "");
    while (!find(marks()).isEmpty() && !limit.isOver()) {
      time.sleep(POLL_INTERVAL);
    }
    kill(marks());
    // A watchdog outlives its agent, and would kill the servers of the next demo in this directory.
    // Its arguments are the write lease, which may be in /run, and then the state directory.
    kill(List.of(NodeFile.WRITE_LEASE.extension() + "\0" + cluster.directory() + "/"));
  }

  /** Kills the processes of these programs whose arguments name a file of the demo. */
  void killCompanions(Set<String> programs) throws InterruptedException {
    ServerKill.killAll(
        () ->
            Proc.pids().stream()
                .filter(pid -> programs.contains(Proc.read(pid, "comm").strip()))
                .filter(pid -> Proc.read(pid, "cmdline").contains(cluster.directory() + "/"))
                .toList(),
        "the demo in " + cluster.directory(),
        time);
  }

  private static Path log(DemoNode node) {
    return node.directory().resolve("agent.log");
  }

  private static Process start(Iterable<String> command, Path log) {
    ProcessBuilder builder =
        new ProcessBuilder(ImmutableList.<String>builder().add("setsid").addAll(command).build())
            .redirectInput(new File("/dev/null"))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    return FileAccess.get("starting the process that writes", log, builder::start);
  }

  private void awaitPort(Process process, String address, int port, Path log)
      throws InterruptedException {
    TimeLimit limit = TimeLimit.of(time, START_TIMEOUT, "");
    while (!DemoAddresses.answers(address, port)) {
      if (!process.isAlive() || limit.isOver()) {
        throw new EnvironmentException(
            "the demo's process for %s:%d has not started%s"
                .formatted(address, port, LogTail.lastWords(log, LogTail.text(log, 0))));
      }
      time.sleep(POLL_INTERVAL);
    }
  }

  /** A part of each process's arguments, which end with NUL in {@code cmdline} (proc(5)). */
  private List<String> marks() {
    return Stream.concat(
            cluster.nodes().stream().map(node -> "\0" + node.metadataFile() + "\0agent\0"),
            Stream.of(NameProxy.class.getName() + "\0" + cluster.cloudDirectory() + "\0"))
        .toList();
  }

  private static List<ProcessHandle> find(List<String> marks) {
    return ProcessHandle.allProcesses()
        .filter(process -> marks.stream().anyMatch(Proc.read(process.pid(), "cmdline")::contains))
        .filter(process -> KeptDemos.isOwn(Path.of("/proc/" + process.pid())))
        .toList();
  }

  private static void kill(List<String> marks) {
    for (ProcessHandle process : find(marks)) {
      List<ProcessHandle> children = process.descendants().toList();
      process.destroyForcibly();
      children.forEach(ProcessHandle::destroyForcibly);
    }
  }
}
