package io.ec2cluster.internal.demo;

import io.ec2cluster.dns.DnsName;
import io.ec2cluster.internal.cloud.local.LocalCloud;
import io.ec2cluster.internal.os.text.CommandText;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.OperationContext;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The nodes of a demonstration on this machine. Each has its own loopback address, directory,
 * metadata and configuration file; all share one local back end. Immutable and thread-safe.
 */
public final class DemoCluster {
  static final String NAME = "demo";
  static final DnsName ZONE = DnsName.of("example.com");
  static final DnsName PRIMARY_NAME = DnsName.of("primary.demo.example.com");
  static final DnsName REPLICA_NAME = DnsName.of("replica.demo.example.com");

  /**
   * Options that identify a node. They refer to the machine that the demonstration runs on, so they
   * are not passed to its nodes.
   */
  private static final Set<String> OF_A_NODE =
      Set.of(
          "--config", "--metadata", "--cloud", "--local-dir", "--cluster", "--region", "--profile");

  private final OperationContext context;
  private final String engine;
  private final DemoDirectory directory;
  private final List<DemoNode> nodes;

  DemoCluster(
      OperationContext context, String engine, DemoDirectory directory, int nodes, int port) {
    this.context = context;
    this.engine = engine;
    this.directory = directory;
    List<DemoNode> all = new ArrayList<>();
    for (String address : DemoAddresses.of(nodes)) {
      String id = "i-demo-" + (all.size() + 1);
      all.add(new DemoNode(id, address, port, directory.path().resolve(id)));
    }
    this.nodes = List.copyOf(all);
  }

  /**
   * Creates a cluster in a new directory, with a port that is free on every node's address.
   *
   * @param engine the id of the engine
   * @param parent where to create the directory; by default where temporary files are kept
   * @param nodes the number of nodes
   * @throws io.ec2cluster.EnvironmentException if the addresses or the place cannot be used;
   *     nothing is left behind
   */
  public static DemoCluster create(
      OperationContext context, String engine, Optional<Path> parent, int nodes) {
    int port = DemoAddresses.freePort(DemoAddresses.of(nodes));
    return new DemoCluster(
        context, engine, DemoDirectory.create(parent, engine, context.random()), nodes, port);
  }

  /** The same for a demo that is left running. */
  static DemoCluster createKept(
      OperationContext context, String engine, Optional<Path> parent, int nodes) {
    int port = DemoAddresses.freePort(DemoAddresses.of(nodes));
    return new DemoCluster(
        context, engine, DemoDirectory.createKept(parent, engine, context.random()), nodes, port);
  }

  /** These nodes with another port. */
  DemoCluster withPort(int port) {
    return new DemoCluster(context, engine, directory, nodes.size(), port);
  }

  /**
   * Opens the cluster of an earlier demo. Its port is no longer known.
   *
   * @throws io.ec2cluster.UsageException if the directory does not belong to a demo of this engine
   */
  static DemoCluster open(OperationContext context, String engine, Path given, int nodes) {
    return new DemoCluster(context, engine, DemoDirectory.open(given, engine), nodes, 0);
  }

  /** The directory that holds all files of the demo. */
  public Path directory() {
    return directory.path();
  }

  /** The nodes. */
  public List<DemoNode> nodes() {
    return nodes;
  }

  /** Writes a node's files, with the engine's section in the configuration. */
  public void configure(DemoNode node, Map<String, Object> section) {
    directory.make(node.id());
    DemoDirectory.write(node.metadataFile(), NodeFiles.metadata(node));
    configure(node, section, Map.of());
  }

  /** Writes a node's configuration anew, with further settings of core. */
  void configure(DemoNode node, Map<String, Object> section, Map<String, Object> more) {
    DemoDirectory.write(
        node.configFile(), NodeFiles.configuration(engine, cloudDirectory(), section, more));
  }

  /** Another port that is free on every node's address now. */
  public int freePort() {
    return DemoAddresses.freePort(nodes.stream().map(DemoNode::address).toList());
  }

  /** The command and arguments that run this program as a node. */
  public List<String> program(DemoNode node, String... arguments) {
    List<String> vector = program();
    vector.addAll(List.of("--config", node.configFile().toString()));
    vector.addAll(List.of("--metadata", node.metadataFile().toString()));
    vector.addAll(List.of(arguments));
    return List.copyOf(vector);
  }

  /** Runs this program as a node, in a separate process. */
  public CommandResult run(DemoNode node, Duration timeout, String... arguments)
      throws InterruptedException {
    return context.commands().run(Command.of(program(node, arguments)).within(timeout));
  }

  /** The command line that runs this program as a node, as a user would type it. */
  public String commandLine(DemoNode node, String... arguments) {
    return CommandText.of(program(node, arguments));
  }

  /** The command line that runs this program without being a node, as a user would type it. */
  public String commandLine(String... arguments) {
    return CommandText.of(Stream.concat(program().stream(), Stream.of(arguments)).toList());
  }

  /** The node that the published primary name points at. */
  public Optional<DemoNode> primary() {
    return cloud()
        .hostFor(PRIMARY_NAME, Optional.empty())
        .flatMap(host -> nodes.stream().filter(node -> node.address().equals(host)).findFirst());
  }

  /** The zone file, which a name server could load. */
  public Path zoneFile() {
    return cloud().zoneFile();
  }

  /** Deletes all files. The servers must be stopped. */
  public void remove() throws InterruptedException {
    directory.remove(context.time());
    DemoDirectory.removeDeadLink(engine);
  }

  /** The arguments that apply an option such as {@code --stop} to this demo. */
  String[] arguments(String option) {
    return directory().endsWith(KeptDemos.of(engine).getFileName())
        ? new String[] {"demo", engine, option}
        : new String[] {"demo", engine, option, directory().toString()};
  }

  /** The launcher that has started this program, if any. */
  Optional<Path> launcher() {
    return program().stream()
        .findFirst()
        .map(Path::of)
        .filter(path -> path.isAbsolute() && path.endsWith("ec2cluster"));
  }

  Path cloudDirectory() {
    return directory.path().resolve("cloud");
  }

  /** Opens the back end without being one of the nodes. */
  private LocalCloud cloud() {
    return LocalCloud.at(cloudDirectory()).zone(ZONE).time(context.time()).build();
  }

  /** The command and arguments of this program without those options that identify a node. */
  private List<String> program() {
    List<String> program = new ArrayList<>();
    Iterator<String> words = context.program().iterator();
    while (words.hasNext()) {
      String word = words.next();
      if (OF_A_NODE.contains(word)) {
        words.next();
      } else {
        program.add(word);
      }
    }
    return program;
  }
}
