package io.ec2cluster.e2e.operations;

import static io.ec2cluster.e2e.postgres.BackedUpNodes.configure;
import static io.ec2cluster.e2e.postgres.BackedUpNodes.permit;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.postgres.CondaPostgres;
import io.ec2cluster.e2e.postgres.PostgresNodes;
import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A cluster with its own zone, backups and stored configuration, as a stack has them. */
final class Site implements AutoCloseable {
  private static final int ADDRESSES = 9;

  final PostgresNodes nodes;

  final int agentPort = LoopbackPorts.free();

  /** A standby cluster learns late of a user who is locked out. */
  volatile boolean isStandby;

  /** How many machines it should have. */
  int size = 1;

  private final String name;
  private final int firstNumber;
  private final Path repository;
  private final List<Machine> launched = new ArrayList<>();
  private final List<Machine> machines = new ArrayList<>();
  private Optional<Machine> primary = Optional.empty();

  /** Its machines get the addresses from 127.0.0.{@code firstNumber} on. */
  Site(int firstNumber, Application application) throws IOException {
    this.name = "db" + firstNumber;
    this.firstNumber = firstNumber;
    this.nodes =
        new PostgresNodes(
            BackEnd.local()
                .with(
                    "",
                    """
                    cluster: %s
                    agent: {listen: "127.0.0.NUMBER:%d"}
                    backup: {to: FOLDER/backups}
                    cluster-config: FOLDER/store
                    cluster-config-initial: FOLDER/initial.yaml\
                    """
                        .formatted(name, agentPort)));
    this.repository = Files.createDirectory(nodes.folder().resolve("backups"));
    reachBucket(true);
    Files.createDirectory(nodes.folder().resolve("store"));
    Files.writeString(nodes.folder().resolve("initial.yaml"), application.configuration());
    Path secret = Files.createDirectories(nodes.folder().resolve("cloud/ssm")).resolve("password");
    Files.writeString(secret, Application.PASSWORD);
    permit(secret, "rw-------");
  }

  /** Adds a machine on which nothing runs yet, with this major version of Postgres. */
  Machine add(String version) throws IOException {
    assertThat(launched).hasSizeLessThan(ADDRESSES);
    Node node = nodes.node(firstNumber + launched.size());
    configure(node, ", shared_buffers: 16MB", "");
    configure(node, "  settle: 1h", "  settle: 1h\n  replica-ttl: 1s");
    if (version.equals(CondaPostgres.EARLIER.version())) {
      addToSection(node, "bin-directory: " + CondaPostgres.EARLIER.bin());
    }
    Machine machine = new Machine(this, node);
    launched.add(machine);
    machines.add(machine);
    return machine;
  }

  void terminate(Machine machine) {
    machine.powerOff();
    machines.remove(machine);
  }

  /** Tells one of its machines where the source is, whichever of that site's machines that is. */
  void nameSource(Machine machine, Site source) throws IOException {
    String stream =
        IntStream.range(source.firstNumber, source.firstNumber + ADDRESSES)
            .mapToObj(number -> "\"127.0.0.%d:%d\"".formatted(number, source.nodes.port()))
            .collect(joining(", "));
    Path file = machine.node.folder().resolve("config.yaml");
    Files.writeString(file, Files.readString(file).replaceAll("(?m)^  standby: .*\n", ""));
    addToSection(
        machine.node, "standby: {from: %s, stream: [%s]}".formatted(source.repository, stream));
  }

  private static void addToSection(Node node, String line) throws IOException {
    configure(node, "\npostgres:\n", "\npostgres:\n  " + line + "\n");
  }

  void reachBucket(boolean reached) throws IOException {
    permit(repository, reached ? "rwxrwxrwx" : "---------");
  }

  List<Machine> machines() {
    return List.copyOf(machines);
  }

  Stream<Machine> terminated() {
    return launched.stream().filter(machine -> !has(machine));
  }

  boolean has(Machine machine) {
    return machines.contains(machine);
  }

  /** The machine to which the primary name points, or has pointed last. It may be gone. */
  Machine primary() {
    Optional<String> address = nodes.primaryAddress();
    primary =
        launched.stream()
            .filter(machine -> address.equals(Optional.of(machine.node.address())))
            .findFirst()
            .or(() -> primary);
    return primary.orElse(launched.getFirst());
  }

  List<Machine> replicas() {
    Machine named = primary();
    return machines.stream().filter(machine -> !machine.equals(named)).toList();
  }

  /** Writes what each machine has said into a folder. */
  void keepLogs(Path folder) throws IOException {
    for (Machine machine : launched) {
      Files.writeString(folder.resolve(machine + ".log"), machine.log());
    }
  }

  @Override
  public void close() throws IOException {
    machines().forEach(this::terminate);
    reachBucket(true);
    nodes.close();
  }

  @Override
  public String toString() {
    return name;
  }
}
