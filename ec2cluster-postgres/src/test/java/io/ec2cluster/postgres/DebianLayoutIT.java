package io.ec2cluster.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ec2cluster.Outcome;
import io.ec2cluster.RefusedException;
import io.ec2cluster.host.Machine;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.internal.os.process.ProcessCommands;
import io.ec2cluster.internal.plan.RunResult;
import io.ec2cluster.postgres.TestCluster.Node;
import io.ec2cluster.postgres.internal.steps.PasswordRefresh;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.Commands;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster as Debian's package makes it, below a root of the test's own. */
@Tag("ci")
class DebianLayoutIT {
  private static final String NAME = "ec2test";

  private final TestCluster cluster = new TestCluster();
  private Path config = cluster.folder();
  private Node node = cluster.node(11);
  private Machine machine = Machine.current();

  @BeforeEach
  void makePackageCluster() throws IOException {
    Path root = cluster.folder();
    Machine here = Machine.current();
    List<Path> searchPath = new ArrayList<>(here.searchPath());
    searchPath.add(TestCluster.bin("postgres").resolveSibling(""));
    machine = new Machine(root, searchPath, here.user(), here.privileged());
    int version = version();
    Files.createDirectories(root.resolve("etc/postgresql/" + version));
    config = cluster.ownedFolder("etc/postgresql/" + version + "/" + NAME);
    Path home = cluster.ownedFolder("pg");
    Path sockets = cluster.ownedFolder("run");
    Path data = home.resolve("main");
    assertThat(
            cluster
                .program(
                    List.of(
                        TestCluster.bin("initdb").toString(),
                        "-D",
                        data.toString(),
                        "--no-sync",
                        "--auth-local=peer"))
                .succeeded())
        .isTrue();
    Path confD = cluster.ownedFolder("etc/postgresql/" + version + "/" + NAME + "/conf.d");
    assertThat(confD).isDirectory();
    write(
        "postgresql.conf",
        "data_directory = '"
            + data
            + "'\n"
            + "hba_file = '"
            + config
            + "/pg_hba.conf'\n"
            + "ident_file = '"
            + config
            + "/pg_ident.conf'\n"
            + "port = "
            + cluster.port()
            + "\n"
            + "listen_addresses = '127.0.0.11'\n"
            + "unix_socket_directories = '"
            + sockets
            + "'\n"
            + "include_dir 'conf.d'\n");
    write("pg_hba.conf", "local all all peer\n");
    write("pg_ident.conf", "");
    write("start.conf", "auto\n");
    Files.createSymbolicLink(config.resolve("log"), home.resolve("server.log"));
    for (String name : List.of("postgresql.conf", "pg_hba.conf", "pg_ident.conf")) {
      Files.delete(data.resolve(name));
    }
    node = debianNode(false);
  }

  @AfterEach
  void stopServers() {
    cluster.close();
  }

  @Test
  void untouchedClusterIsRefusedWithTheKeyThatMovesItAside() {
    EngineNode engine = cluster.engine(node, machine);

    assertThat(engine.port()).isEqualTo(cluster.port());
    assertThatExceptionOfType(RefusedException.class)
        .isThrownBy(engine::data)
        .withMessageContaining("adopt-package-cluster: true");
  }

  @Test
  void untouchedClusterIsMovedAsideAlthoughItRunsAndAFreshOneFounded() throws IOException {
    start();
    age();
    Node adopting =
        cluster.at(
            11,
            node.data(),
            settings ->
                settings
                    .adoptPackageCluster(true)
                    .hba(List.of("host app app samenet trust", "local all all reject"))
                    .users(
                        Map.of(
                            "app",
                            new PostgresSettings.User(
                                Optional.empty(), Optional.empty(), false, false, List.of())))
                    .databases(
                        Map.of("app", new PostgresSettings.Database(Optional.empty(), List.of()))));
    EngineNode engine = cluster.engine(adopting, machine);
    NodeData before = engine.data();

    RunResult result = become(engine, TestCluster.founder(adopting));

    assertThat(before.kind()).isEqualTo(NodeData.Kind.EMPTY);
    assertThat(result.outcome()).as(result.message()).isEqualTo(Outcome.DONE);
    assertThat(result.notes()).anyMatch(note -> note.contains("was moved to"));
    assertThat(result.notes()).anyMatch(note -> note.contains("start.conf"));
    assertThat(config.resolve("conf.d/ec2cluster.conf")).exists();
    assertThat(adopting.data().resolve("postgresql.conf")).doesNotExist();
    assertThat(Files.readString(config.resolve("pg_hba.conf"))).contains("\"replicator\"");
    assertThat(engine.probe().running()).isEqualTo(Probe.Running.YES);
    assertThat(cluster.asApplication(adopting, "app", "", "app", "CREATE TABLE t ();").errors())
        .isEmpty();
    assertThat(cluster.engine(adopting, machine).data().kind()).isEqualTo(NodeData.Kind.PRESENT);
    try (var siblings = Files.list(adopting.data().getParent())) {
      assertThat(siblings.map(path -> path.getFileName().toString()))
          .anyMatch(name -> name.startsWith("main.package-"));
    }
  }

  /** The agent runs this task while init waits for a primary, or for a restore. */
  @Test
  void aRefreshOfThePasswordsLeavesTheClusterUntouched() throws InterruptedException {
    start();
    Node waiting =
        cluster.at(
            11,
            node.data(),
            settings ->
                settings.adoptPackageCluster(true).password(cluster.store("members", "secret")));

    RunResult result = cluster.run(PasswordRefresh.plan(cluster.server(waiting, machine)));

    cluster.sql(waiting, "CHECKPOINT;");
    assertThat(cluster.engine(waiting, machine).data().kind()).isEqualTo(NodeData.Kind.EMPTY);
    assertThat(result.outcome()).as(result.message()).isEqualTo(Outcome.DONE);
  }

  @Test
  void clusterWithAnObjectOfAUserIsNobodysToMove() {
    start();
    Node adopting = debianNode(true);
    cluster.sql(adopting, "CREATE ROLE somebody;");

    RunResult refused = become(cluster.engine(adopting, machine), TestCluster.founder(adopting));
    cluster.awaitSql(adopting, "SELECT 'runs on';", "runs on");
    cluster.stop(adopting, "fast");
    NodeData stopped = cluster.engine(adopting, machine).data();

    assertThat(refused.outcome()).as(refused.message()).isEqualTo(Outcome.REFUSED);
    assertThat(refused.message()).contains("not the untouched cluster");
    assertThat(stopped.kind()).isEqualTo(NodeData.Kind.PRESENT);
    assertThat(stopped.madeFor()).isEqualTo(Optional.of(Role.PRIMARY));
  }

  @Test
  void agedClusterIsUntouchedAfterAStopARestartAndACrash() {
    Node adopting = debianNode(true);
    start();
    age();

    cluster.stop(node, "fast");
    assertThat(cluster.engine(adopting, machine).data().kind()).isEqualTo(NodeData.Kind.EMPTY);
    start();
    assertThat(cluster.engine(adopting, machine).data().kind()).isEqualTo(NodeData.Kind.EMPTY);
    cluster.stop(node, "immediate");
    RunResult moved = moveAside(adopting);

    assertThat(moved.outcome()).as(moved.message()).isEqualTo(Outcome.DONE);
    assertThat(node.data()).doesNotExist();
  }

  @Test
  void roleThatIsOnlyInTheLogOfACrashedClusterIsFound() {
    start();
    cluster.sql(node, "CREATE ROLE somebody;");
    cluster.stop(node, "immediate");

    RunResult refused = moveAside(debianNode(true));

    assertThat(refused.outcome()).as(refused.message()).isEqualTo(Outcome.REFUSED);
    assertThat(node.data().resolve("PG_VERSION")).exists();
  }

  /** As where Patroni has started it: to stop its unit succeeds, and ends nothing. */
  @Test
  void serverThatRunsOutsideItsUnitIsStoppedWithoutIt() throws IOException {
    start();
    Files.createDirectories(cluster.folder().resolve("run/systemd/system"));
    Machine systemd = new Machine(machine.root(), machine.searchPath(), machine.user(), true);
    Commands programs = new ProcessCommands(System.getenv());
    List<List<String>> asked = new ArrayList<>();
    Commands inactive =
        command -> {
          if (!command.arguments().get(0).equals("systemctl")) {
            return programs.run(command);
          }
          asked.add(command.arguments());
          int exitCode = command.arguments().contains("is-active") ? 3 : 0;
          return new CommandResult(exitCode, false, "", "", Duration.ZERO);
        };
    EngineNode engine = new PostgresEngine(systemd).node(cluster.context(node, inactive));

    RunResult stopped = cluster.run(engine.stop());

    assertThat(stopped.outcome()).as(stopped.message()).isEqualTo(Outcome.DONE);
    assertThat(engine.probe().running()).isEqualTo(Probe.Running.NO);
    assertThat(asked).isNotEmpty().noneMatch(tokens -> tokens.contains("stop"));
  }

  @Test
  void dataDirectoryIsFoundWhereThereIsOneCluster() {
    PostgresSettings settings =
        new PostgresSettingsBuilder()
            .user(TestCluster.serverUser())
            .adoptPackageCluster(true)
            .build();
    EngineNode engine =
        cluster.engine(new Node(node.id(), node.address(), node.data(), settings), machine);

    assertThat(engine.data().description()).contains(node.data().toString());
    assertThat(engine.port()).isEqualTo(cluster.port());
  }

  /** Does what autovacuum does after a minute. */
  private void age() {
    cluster.sql(node, "ANALYZE; CHECKPOINT;");
    assertThat(cluster.sql(node, "SELECT next_oid > 16384 FROM pg_control_checkpoint();"))
        .isEqualTo("t");
  }

  private RunResult moveAside(Node adopting) {
    return cluster.run(
        cluster
            .engine(adopting, machine)
            .prepare(Role.PRIMARY, TestCluster.founder(adopting))
            .subList(0, 1));
  }

  private Node debianNode(boolean adopt) {
    return cluster.at(
        11, cluster.folder().resolve("pg/main"), settings -> settings.adoptPackageCluster(adopt));
  }

  private RunResult become(EngineNode engine, Supplier<Assignment> assignment) {
    List<Step> steps = new ArrayList<>(engine.prepare(Role.PRIMARY, assignment));
    steps.addAll(engine.start(Role.PRIMARY, assignment));
    steps.addAll(engine.verify(Role.PRIMARY, assignment));
    return cluster.run(steps);
  }

  private void start() {
    var started =
        cluster.program(
            List.of(
                TestCluster.bin("pg_ctl").toString(),
                "start",
                "-w",
                "-D",
                config.toString(),
                "-l",
                cluster.folder().resolve("pg/first.log").toString()));
    assertThat(started.succeeded()).as(started.errors()).isTrue();
  }

  private void write(String name, String text) throws IOException {
    Machine here = Machine.current();
    new OwnedFiles(
            here.privileged() ? here.findUser(TestCluster.serverUser()) : Optional.empty(),
            new Random(2))
        .write(config.resolve(name), text);
  }

  private int version() {
    String message =
        cluster.program(List.of(TestCluster.bin("postgres").toString(), "-V")).output();
    return Integer.parseInt(message.replaceAll("[^0-9]*([0-9]+).*", "$1").strip());
  }
}
