package io.ec2cluster.e2e.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.cli.DyingProgram.Moment;
import io.ec2cluster.cli.DyingProgram.Signal;
import io.ec2cluster.e2e.support.LifecycleNodes;
import io.ec2cluster.e2e.support.RemoteShell;
import io.ec2cluster.e2e.support.ServerFolder;
import io.ec2cluster.e2e.support.Tool;
import io.ec2cluster.e2e.support.ToolResult;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import io.ec2cluster.redis.internal.connection.SidePort;
import io.ec2cluster.testing.standin.PackagedServer;
import io.ec2cluster.testing.standin.Signals;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Nodes with real Redis servers on loopback addresses, run by the shipped command. Closing it stops
 * the servers and removes everything.
 */
public final class RedisNodes implements LifecycleNodes<RedisNodes.Node> {
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(2);
  private static final Pattern REPLICAS = Pattern.compile("connected_slaves:(\\d+)");
  private static final long WAIT_NANOS = 20_000_000_000L;

  private final Path folder;
  private final int port;
  private final String user;
  private final String backEnd;
  private final String zone;
  private final Tool tool;
  private final List<Node> nodes = new ArrayList<>();
  private final Map<String, Map<String, String>> environments = new ConcurrentHashMap<>();

  private final Map<String, Path> launchers = new ConcurrentHashMap<>();

  /** One node. */
  public record Node(String id, String address, Path folder) implements LifecycleNodes.Member {
    Path data() {
      return folder.resolve("data");
    }
  }

  /** Over the local back end. */
  public RedisNodes() throws IOException {
    this("cloud: local", "zone: example.com", Map.of());
  }

  /**
   * Over Route 53, as the zone Z1.
   *
   * @param environment of the commands: where AWS is
   */
  public RedisNodes(Map<String, String> environment) throws IOException {
    this("cloud: aws\naws: {retry-deadline: 5s}", "zone-id: Z1", environment);
  }

  private RedisNodes(String backEnd, String zone, Map<String, String> environment)
      throws IOException {
    PackagedServer.REDIS.folder();
    this.backEnd = backEnd;
    this.zone = zone;
    this.folder = ServerFolder.create();
    Path password = Files.writeString(folder.resolve("password"), RedisConnection.PASSWORD + "\n");
    Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-------"));
    this.port = LoopbackPorts.free();
    this.user = ServerFolder.user("redis");
    this.tool = new Tool(folder, environment);
    RemoteShell.write(folder);
  }

  /** Makes a node at 127.0.0.{@code number}. */
  public Node node(int number) throws IOException {
    return node(number, "i-" + number);
  }

  /** Makes a node with an instance id. */
  public Node node(int number, String id) throws IOException {
    Path home = Files.createDirectory(folder.resolve("node" + number));
    Node node = new Node(id, "127.0.0." + number, home);
    nodes.add(node);
    Files.writeString(
        home.resolve("metadata.json"),
        """
        {"instance-id": "%s", "local-ipv4": "%s", "account-id": "123456789012", "placement/region": "eu-west-1", "user-data": {"cluster": "maindb"}}
        """
            .formatted(node.id(), node.address()));
    Files.writeString(
        home.resolve("config.yaml"),
        """
        engine: redis
        %5$s
        %6$s
        local-dir: %1$s/cloud
        state-dir: %2$s/state
        role-deadline: 1m
        dns:
          %7$s
          primary-name: "primary.{{cluster}}.example.com"
          replica-name: "replica.{{cluster}}.example.com"
        redis:
          data-directory: %2$s/data
          port: %3$d
          user: %4$s
          password-file: %1$s/password
          start-timeout: 1m
          settings: {repl-diskless-sync-delay: "0"}
        """
            .formatted(
                folder,
                home,
                port,
                user,
                RemoteShell.SETTING.replace("FOLDER", folder.toString()),
                backEnd,
                zone));
    return node;
  }

  /** The node with {@code failover: automatic}: its agent listens at its address. */
  public Node failingOver(Node node, int agentPort) throws IOException {
    return failingOver(node, "127.0.0", agentPort);
  }

  /** The same, whose agent listens at an address that begins in another way. */
  public Node failingOver(Node node, String network, int agentPort) throws IOException {
    String number = node.address().substring(node.address().lastIndexOf('.'));
    Files.writeString(
        node.folder().resolve("config.yaml"),
        "failover: automatic\nagent: {listen: \"%s%s:%d\"}\n".formatted(network, number, agentPort),
        StandardOpenOption.APPEND);
    return node;
  }

  /** The node without append-only files. */
  Node snapshotting(Node node) throws IOException {
    Path file = node.folder().resolve("config.yaml");
    Files.writeString(
        file, Files.readString(file).replace("settings: {", "settings: {appendonly: \"no\", "));
    return node;
  }

  /** From now on a node's commands are those of another build. */
  void launcher(Node node, Path launcher) {
    launchers.put(node.id(), launcher);
  }

  /** The port of every server. */
  int port() {
    return port;
  }

  @Override
  public Path folder() {
    return folder;
  }

  @Override
  public ToolResult run(Node node, String... command) {
    return tool.run(
        launchers.getOrDefault(node.id(), Tool.launcher()),
        arguments(node, command),
        environments.getOrDefault(node.id(), Map.of()));
  }

  @Override
  public ToolRun start(Node node, String... command) {
    return tool.start(
        launchers.getOrDefault(node.id(), Tool.launcher()),
        arguments(node, command),
        environments.getOrDefault(node.id(), Map.of()));
  }

  @Override
  public void environment(Node node, Map<String, String> variables) {
    environments.put(node.id(), variables);
  }

  /** Runs a command in a process that is killed at a step. */
  @Override
  public ToolResult killed(Node node, Moment moment, int step, String... command) {
    return tool.startDying(Signal.KILL, moment, step, arguments(node, command)).await();
  }

  private static List<String> arguments(Node node, String... command) {
    return Tool.arguments(node.folder(), command);
  }

  private RedisConnection connect(Node node) throws IOException {
    try {
      return new RedisConnection(node.address(), port, REPLY_TIMEOUT);
    } catch (SocketException | EOFException turnedAway) {
      return new RedisConnection(node.address(), SidePort.of(port), REPLY_TIMEOUT);
    }
  }

  /** Asks a node's server, also a former primary that is closed to clients. */
  public String ask(Node node, String... words) {
    try (RedisConnection talk = connect(node)) {
      return talk.ask(words);
    } catch (IOException silent) {
      return "-" + silent;
    }
  }

  /** Waits until a server has an answer. */
  public void await(Node node, String expected, String... words) {
    long end = System.nanoTime() + WAIT_NANOS;
    String found = ask(node, words);
    while (!found.equals(expected) && System.nanoTime() - end < 0) {
      found = ask(node, words);
    }
    assertThat(found).as(String.join(" ", words) + " on " + node.id()).isEqualTo(expected);
  }

  /** Asserts that what is written on the primary is read on its replicas. */
  @Override
  public void assertReplicates(Node primary, List<Node> replicas) {
    String value = Long.toString(System.nanoTime());
    assertThat(ask(primary, "SET", "replicated", value)).isEqualTo("OK");
    replicas.forEach(replica -> await(replica, value, "GET", "replicated"));
  }

  /** Starts a node's server as an init system without a guard would. */
  Process startPastEc2cluster(Node node) throws IOException {
    Path program = PackagedServer.REDIS.folder().resolve("redis-server");
    return new ProcessBuilder(program.toString(), node.folder().resolve("data.conf").toString())
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .start();
  }

  /** Starts an empty server on a node that has never run {@code init}. */
  Process startAsItsPackage(Node node) throws IOException {
    Path configuration =
        Files.writeString(
            node.folder().resolve("packaged.conf"),
            "requirepass '%s'\n".formatted(Files.readString(folder.resolve("password")).strip()));
    return new ProcessBuilder(
            PackagedServer.REDIS.folder().resolve("redis-server").toString(),
            configuration.toString(),
            "--bind",
            node.address(),
            "--port",
            "" + port,
            "--save",
            "",
            "--dir",
            Files.createDirectories(node.data()).toString())
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .start();
  }

  /** The process of a node's server, while it runs. */
  Optional<ProcessHandle> server(Node node) {
    return ProcessHandle.allProcesses()
        .filter(process -> worksIn(process, node.data()))
        .findFirst();
  }

  private static boolean worksIn(ProcessHandle process, Path directory) {
    try {
      return Files.readSymbolicLink(Path.of("/proc/" + process.pid() + "/cwd")).equals(directory);
    } catch (IOException endedOrHidden) {
      return false;
    }
  }

  @Override
  public void kill(Node node) {
    server(node)
        .ifPresent(server -> {
          server.destroyForcibly();
          server.onExit().join();
        });
  }

  @Override
  public void freeze(Node node) throws IOException, InterruptedException {
    Signals.send("STOP", server(node).orElseThrow());
  }

  @Override
  public void thaw(Node node) throws IOException, InterruptedException {
    Signals.send("CONT", server(node).orElseThrow());
  }

  /** Ends a server in order, as an init system would. */
  @Override
  public void stop(Node node) {
    ProcessHandle server = server(node).orElseThrow();
    assertThat(server.destroy()).isTrue();
    server.onExit().orTimeout(20, TimeUnit.SECONDS).join();
  }

  @Override
  public boolean isRunning(Node node) {
    return server(node).isPresent();
  }

  @Override
  public boolean isPrimary(Node node) {
    return ask(node, "INFO", "replication").contains("role:master");
  }

  @Override
  public int replicasKnownBy(Node primary) {
    Matcher replicas = REPLICAS.matcher(ask(primary, "INFO", "replication"));
    assertThat(replicas.find()).isTrue();
    return Integer.parseInt(replicas.group(1));
  }

  /** The zone file of the local back end. */
  @Override
  public String zone() throws IOException {
    return Files.readString(folder.resolve("cloud/zone/example.com.zone"));
  }

  @Override
  public void close() throws IOException {
    tool.close();
    nodes.forEach(this::kill);
    ServerFolder.delete(folder);
  }
}
