package io.ec2cluster.internal.demo;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.internal.os.text.CommandText;
import io.ec2cluster.internal.os.threads.Parallel;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.OperationContext;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** Shows an election, the replication of some rows, and the final state. */
final class RoleShow implements DemoShow {
  private static final int ROWS = 1000;
  private static final int LINES = 20;
  private static final Duration INIT_TIMEOUT = Duration.ofMinutes(15);
  private static final Duration STATUS_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration REPLICATION_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** Gives interrupted programs some seconds to shut down cleanly. */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

  private final OperationContext context;
  private final DemoCluster cluster;
  private final DemoServers servers;
  private final DemoPlay play;

  /** Present if the nodes are to fail over. */
  private final OptionalInt agentPort;

  RoleShow(
      OperationContext context,
      DemoCluster cluster,
      DemoServers servers,
      DemoPlay play,
      OptionalInt agentPort) {
    this.context = context;
    this.cluster = cluster;
    this.servers = servers;
    this.play = play;
    this.agentPort = agentPort;
  }

  @Override
  public void run() throws InterruptedException {
    prepare();
    DemoNode primary = elect();
    servers.write(primary, ROWS);
    print("wrote " + ROWS + " rows on " + primary.id());
    for (DemoNode node : cluster.nodes()) {
      if (!node.equals(primary)) {
        awaitRows(node);
        print("read " + ROWS + " rows on " + node.id());
      }
    }
  }

  @Override
  public void sayState() throws InterruptedException {
    printNodes();
    print(cluster.zoneFile() + ":\n");
    try {
      print(Files.readString(cluster.zoneFile(), StandardCharsets.ISO_8859_1));
    } catch (IOException failure) {
      throw new EnvironmentException(
          "cannot read " + cluster.zoneFile() + ": " + failure.getMessage(), failure);
    }
  }

  @Override
  public void failOver() throws InterruptedException {
    print("");
    startAgents(List.of()).run();
    printNodes();
  }

  @Override
  public void sayHowToLook() {
    print("to look at it:");
    for (DemoNode node : cluster.nodes()) {
      print("  " + cluster.commandLine(node, "status"));
      print("  " + CommandText.of(servers.shell(node)));
    }
    print("  cat " + CommandText.of(List.of(cluster.zoneFile().toString())));
  }

  /** Writes the nodes' files. Failover arms only if it is on when the cluster is founded. */
  void prepare() throws InterruptedException {
    print("three nodes with " + servers.software());
    print("their files are in " + cluster.directory());
    for (DemoNode node : cluster.nodes()) {
      cluster.configure(node, servers.section(node));
      agentPort.ifPresent(port ->
          cluster.configure(node, servers.section(node), DemoProcesses.agentKeys(node, port)));
      servers.check(node);
    }
  }

  /** Returns once a replica would take over. */
  TakeoverShow startAgents(List<String> prefix) throws InterruptedException {
    print("every node runs 'ec2cluster agent', with 'failover: automatic'");
    new DemoProcesses(cluster, context.time()).startAgents(agentPort.orElseThrow(), prefix);
    TakeoverShow takeover = new TakeoverShow(context, cluster, play);
    takeover.awaitCandidate();
    return takeover;
  }

  /** Runs {@code init} on every node at the same time. */
  DemoNode elect() throws InterruptedException {
    print("every node runs 'ec2cluster init', all at the same time:");
    List<NodeRole> roles = onAll(this::init, role -> print("  " + role.text()));
    List<DemoNode> primaries =
        roles.stream()
            .filter(role -> role.role().equals(Role.PRIMARY.label()))
            .map(NodeRole::node)
            .toList();
    Optional<DemoNode> published = cluster.primary();
    if (!primaries.equals(published.stream().toList())) {
      throw new IllegalStateException(
          "expected one primary, at which the name points: %s and the name points at %s"
              .formatted(roles, published));
    }
    print(DemoCluster.PRIMARY_NAME.text() + " points at " + primaries.get(0).id());
    return primaries.get(0);
  }

  /**
   * Runs a task for all nodes in parallel. No task is still running when this returns or throws.
   */
  private <T> List<T> onAll(Parallel.Task<DemoNode, T> task, Consumer<T> each)
      throws InterruptedException {
    return Parallel.forAll(
        cluster.nodes(),
        cluster.nodes().size(),
        task,
        result -> {
          each.accept(result);
          return false;
        },
        STOP_TIMEOUT);
  }

  private NodeRole init(DemoNode node) throws InterruptedException {
    CommandResult result = cluster.run(node, INIT_TIMEOUT, "--output", "json", "init");
    if (!result.succeeded()) {
      throw failed("init", node, result);
    }
    return NodeRole.of(node, result);
  }

  private void awaitRows(DemoNode node) throws InterruptedException {
    long end = context.time().nanos() + REPLICATION_TIMEOUT.toNanos();
    OptionalLong rows = servers.read(node);
    while (!rows.equals(OptionalLong.of(ROWS))) {
      if (context.time().nanos() - end >= 0) {
        throw new DeadlineException(
            "after "
                + REPLICATION_TIMEOUT.toSeconds()
                + " s "
                + node.id()
                + " has "
                + (rows.isPresent() ? rows.getAsLong() : "none")
                + " of the "
                + ROWS
                + " rows that were written on the primary"
                + servers.lastWords(node));
      }
      context.time().sleep(POLL_INTERVAL);
      rows = servers.read(node);
    }
  }

  private void printNodes() throws InterruptedException {
    print("\n" + NodeStatus.table(onAll(this::status, status -> {})));
  }

  private NodeStatus status(DemoNode node) throws InterruptedException {
    OptionalLong rows = servers.read(node);
    CommandResult result = cluster.run(node, STATUS_TIMEOUT, "--output", "json", "status");
    if (!result.succeeded()) {
      throw failed("status", node, result);
    }
    return NodeStatus.of(node, rows.orElse(0), result);
  }

  /**
   * The node's own failure message, with the end of its server's log if the message does not
   * include it.
   */
  private EnvironmentException failed(String command, DemoNode node, CommandResult result) {
    String report = NodeRole.message(result).orElseGet(() -> result.lastWords(LINES));
    String log = servers.lastWords(node).strip();
    return new EnvironmentException(
        "'ec2cluster "
            + command
            + "' on "
            + node.id()
            + (result.timedOut() ? " took too long" : " exited with code " + result.exitCode())
            + ": "
            + report
            + (log.isEmpty() || report.contains(log) ? "" : "\n" + log));
  }

  private void print(String message) {
    context.progress().progress(message);
  }
}
