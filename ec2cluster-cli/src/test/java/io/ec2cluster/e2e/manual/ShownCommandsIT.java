package io.ec2cluster.e2e.manual;

import static io.ec2cluster.documents.ShownOutput.assertPrinted;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import com.sun.net.httpserver.HttpServer;
import io.ec2cluster.documents.Document;
import io.ec2cluster.e2e.elb.WebFleet;
import io.ec2cluster.e2e.etcd.EtcdRunNodes;
import io.ec2cluster.e2e.postgres.FromPatroniIT;
import io.ec2cluster.e2e.postgres.MigrateIT;
import io.ec2cluster.e2e.postgres.PostgresNodes;
import io.ec2cluster.e2e.redis.RedisNodes;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.ServerFolder;
import io.ec2cluster.e2e.support.Tool;
import io.ec2cluster.e2e.support.ToolResult;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import io.ec2cluster.testing.standin.MotoExtension;
import io.ec2cluster.testing.standin.MotoServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.rds.RdsClient;

/**
 * Runs every command that stands in a block of README and of the documents, and those of the units:
 * in a shell, by the shipped launcher, on nodes with real servers.
 *
 * <p>Asserted of each is that it exits with code 0, or, a service, with 143 once it has said that
 * it is up and was sent SIGTERM; that it prints no stack trace; and mostly that what the words
 * beside it say was done, by the servers, the zone, or what it prints. A line that is shown and was
 * not run fails the class, one that is run and not shown any more fails its test. Each is run as
 * often as it is shown.
 *
 * <p>Other than shown are: {@code sudo}, which changes no user; files below {@code /etc}; {@code
 * web}, here {@code web1}, as the nodes share a supervisor; and configurations, which name free
 * ports and folders of the test. Role engines, etcd and HAProxy work over the local back end; RDS
 * is moto's, and so is the table of {@code coordination create}. {@code ExtendingIT} runs the block
 * of {@code docs/applications/extending.md} as a whole, {@code FromPatroniIT} the lines of {@code
 * docs/reference/from-patroni.md}, and {@code MigrateIT} those of {@code docs/operate/migrate.md}.
 * What is only named, in sentences and tables, is not run: {@code ShownCommandsTest} reads it.
 *
 * <p>To be run whole: alone, a method leaves the lines of the others over.
 */
@Tag("ci")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(MotoExtension.class)
class ShownCommandsIT {
  private static final Path PROJECT = Path.of("..").toAbsolutePath().normalize();
  private static final String README = "README.md";
  private static final String STACK = "docs/start/stack.md";
  private static final String STARTING = "docs/start/getting-started.md";
  private static final String NODES = "docs/operate/nodes.md";
  private static final String BACKUPS = "docs/operate/backups.md";
  private static final String MAINTENANCE = "docs/operate/maintenance.md";
  private static final String TROUBLESHOOTING = "docs/on-call/troubleshooting.md";
  private static final String FAILOVER = "docs/operate/failover.md";
  private static final String OUTAGES = "docs/on-call/aws-outages.md";
  private static final String CONFIG = "docs/operate/cluster-config.md";
  private static final String REDIS = "docs/engines/redis.md";
  private static final String ETCD = "docs/engines/etcd.md";
  private static final String ELB = "docs/engines/elb.md";
  private static final String RDS = "docs/engines/rds.md";
  private static final String UNITS = "ec2cluster-cli/deploy/systemd/ec2cluster-";
  private static final String REGION = "eu-west-1";
  private static final String SCHEDULE = "schedule: [{calendar: \"0 1 * * *\", max-replicas: 1}]";

  private final MotoServer moto;
  private final ShownLines shown;
  private Path folder;
  private Tool tool;
  private Terminal terminal;

  ShownCommandsIT(MotoServer moto) throws IOException {
    this.moto = moto;
    this.shown = ShownLines.all();
  }

  @BeforeEach
  void openTerminal(@TempDir Path directory) throws IOException {
    folder = directory;
    tool = new Tool(directory, Map.of());
    Path programs = Files.createDirectory(directory.resolve("programs"));
    terminal = Terminal.in(PROJECT, tool, shown, programs);
  }

  @AfterEach
  void closeTerminal() {
    tool.close();
  }

  @AfterAll
  void noCommandIsLeftOver() throws IOException {
    Document.read("applications/extending.md")
        .commands()
        .forEach(block -> shown.takeBlock("docs/applications/extending.md", block));
    // EtcdTemplateIT runs the block of this line as a whole.
    shown.take(ETCD, "ec2cluster etcd restore --snapshot /mnt/main/member/snap/db");
    // MajorUpgradeIT and MajorUpgradeFaultsIT run these with versions of their own.
    for (String options :
        List.of("--to 18 --dry-run", "--to 18", "--finish", "--undo --accept-data-loss")) {
      shown.take("docs/operate/major-upgrade.md", "ec2cluster postgres upgrade-major " + options);
    }
    // StackCommandsIT runs these on hosts, and the tests of the package 'stack' their other
    // options.
    shown.take(README, "ec2cluster stack create maindb --engine postgres");
    for (String command :
        List.of(
            "stack create maindb --engine postgres --email ops@example.com",
            "--config maindb.yaml status",
            "stack update maindb",
            "stack update maindb --parameter InstanceType=m7i.large --replace-nodes",
            "stack delete maindb")) {
      shown.take(STACK, "ec2cluster " + command);
    }
    // ConfigEditIT runs this one on a node.
    shown.take(STACK, "ec2cluster --config maindb.yaml config edit");
    // EtcdManualIT runs this one.
    shown.take(ETCD, "ec2cluster etcd certificates issue app --to app-tls");
    // ReplacedInstancesIT runs this one on a host outside the cluster.
    shown.take(CONFIG, "ec2cluster --config maindb.yaml config get");
    // RestoreTableIT runs these with a time of its own.
    String table = "ec2cluster restore --to \"2026-01-31 12:00:00 UTC\" --table orders";
    shown.take(BACKUPS, table);
    shown.take(BACKUPS, table + " --with-dependents --merge");
    // EarlierStackIT runs these on a host whose group has left a volume behind.
    shown.take("docs/operate/aws.md", "ec2cluster volumes prune --dry-run");
    shown.take("docs/operate/aws.md", "ec2cluster volumes prune");

    assertThat(shown.left())
        .as("shown, and run by no test")
        .allMatch(line ->
            line.place().startsWith(FromPatroniIT.PAGE) || line.place().startsWith(MigrateIT.PAGE));
  }

  @Test
  void versionIsPrinted() {
    for (ToolResult result :
        List.of(
            terminal.type(STARTING, "ec2cluster --version"),
            terminal.type("docs/start/install.md", "ec2cluster-cli/bin/ec2cluster --version"))) {
      assertThat(result.output()).matches("ec2cluster \\S+\n");
    }
  }

  @Test
  void settingsOfThePredecessorBecomeAConfigurationWithoutAProblem() throws IOException {
    Path settings = folder.resolve("ec2cluster_settings.py");
    Files.writeString(
        settings, "MASTER_CNAME = 'master.%(cluster)s.example.com'\nROUTE53_ZONE_ID = 'Z123'\n");
    Terminal node = terminal.on(folder);

    node.type(
        "docs/reference/predecessors.md",
        "ec2cluster config import /etc/ec2cluster_settings.py --output-file"
            + " /etc/ec2cluster/config.yaml",
        Map.of(
            "/etc/ec2cluster_settings.py",
            settings.toString(),
            "/etc/ec2cluster/config.yaml",
            folder.resolve("config.yaml").toString()));

    assertThat(folder.resolve("config.yaml")).content().contains("master.%(cluster)s.example.com");
    assertThat(node.type("docs/reference/predecessors.md", "ec2cluster config check").output())
        .contains("no problems");
  }

  /** {@code DemoIT} checks the details, and {@code .ci/run} runs {@code demo --failover}. */
  @Test
  void theReadmesClientFollowsTheDemosPrimary() throws IOException, SQLException {
    shown.take(README, "ec2cluster-cli/bin/ec2cluster demo --failover");
    // A folder of its own, so that a developer's demo is left alone.
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    Terminal reader = terminal.with(Map.of("TMPDIR", folder.toString()));
    String source = first("(?m)^\\. .*/env", Document.read("../README.md").text());
    Map<String, String> onDemo = Map.of("ec2cluster", source + "; ec2cluster");

    ToolResult kept = reader.type(README, "ec2cluster demo --keep");
    try {
      String url = first("jdbc:postgresql:\\S+", kept.output() + kept.errors());
      try (Connection client = DriverManager.getConnection(url);
          Statement statement = client.createStatement()) {
        statement.execute("CREATE DATABASE test");
      }
      String killed = primaryAt(url);
      reader.type(README, "ec2cluster demo --kill-primary");
      String successor = primaryAt(url);
      assertThat(successor).isNotEqualTo(killed);

      assertHealthy(reader.type(README, "ec2cluster status", onDemo));
      reader.type(README, "ec2cluster handover", onDemo);
      assertThat(primaryAt(url)).isNotEqualTo(successor);
    } finally {
      assertThat(reader.type(README, "ec2cluster demo --stop").toString())
          .contains("stopped the servers and removed ");
    }
  }

  private static String first(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().findFirst().orElseThrow().group();
  }

  private static String primaryAt(String url) throws SQLException {
    try (Connection client = DriverManager.getConnection(url);
        Statement statement = client.createStatement();
        ResultSet row = statement.executeQuery("SELECT inet_server_addr(), txid_current()")) {
      assertThat(row.next()).isTrue();
      return row.getString(1);
    }
  }

  @Test
  void postgresNodesTakeAndChangeRoles() throws IOException {
    String agents = "agent: {listen: \"127.0.0.NUMBER:%d\"}".formatted(LoopbackPorts.free());
    try (PostgresNodes nodes =
        new PostgresNodes(PostgresNodes.BackEnd.localWithRemote().with("", agents))) {
      PostgresNodes.Node first = nodes.node(11);
      PostgresNodes.Node second = nodes.node(12);
      Terminal one = terminal.on(first.folder());
      Terminal two = terminal.on(second.folder());

      nodes.run(first, "init").expect(0);
      two.type(NODES, "ec2cluster init");
      nodes.assertReplicates(first, List.of(second));
      assertHealthy(two.type(NODES, "ec2cluster status"));
      ToolResult doctor = two.type("docs/start/install.md", "ec2cluster doctor");
      assertNoProblems(doctor);
      assertPrinted("on-call/troubleshooting.md", "VERDICT", doctor.output());

      one.type(NODES, "ec2cluster handover");
      nodes.assertReplicates(second, List.of(first));
      nodes.run(second, "pool", "check").expect(0);
      nodes.kill(second);
      assertPrinted("on-call/troubleshooting.md", "POSITION", status(nodes, first));
      one.type(TROUBLESHOOTING, "ec2cluster promote");
      assertThat(nodes.isPrimary(first)).isTrue();
      two.type(TROUBLESHOOTING, "ec2cluster rejoin");
      nodes.assertReplicates(first, List.of(second));

      two.type(UNITS + "init.service", "/usr/bin/ec2cluster init");
      two.type(UNITS + "pool-check.service", "/usr/bin/ec2cluster pool check");
      assertThat(nodes.zone()).contains("replica.maindb.example.com. 60 IN A 127.0.0.12");
      ToolRun ofOne =
          one.serve("docs/operate/monitoring.md", "ec2cluster agent", "postgres: runs as primary");
      ToolRun ofTwo =
          two.serve(
              UNITS + "agent.service", "/usr/bin/ec2cluster agent", "postgres: runs as replica");
      Terminal.terminate(ofOne);
      Terminal.terminate(ofTwo);

      // Other than shown: the test neither waits for the TTL nor has a second replica.
      Map<String, String> atOnce = Map.of("leave", "leave --deadline 0s --allow-empty");
      assertThat(two.type(NODES, "ec2cluster leave", atOnce).toString())
          .contains("has left maindb");
      assertThat(nodes.isRunning(second)).isFalse();
    }
  }

  @Test
  void theRecommendedConfigurationGivesFailoverBackupsAndALogin() throws IOException, SQLException {
    try (PostgresNodes nodes = new PostgresNodes(PostgresNodes.BackEnd.localWithRemote())) {
      PostgresNodes.Node first = nodes.node(11);
      PostgresNodes.Node second = nodes.node(12);
      configureAsRecommended(nodes, List.of(first, second));
      Terminal one = terminal.on(first.folder());
      Terminal two = terminal.on(second.folder());

      assertNoProblems(one.type(STARTING, "sudo ec2cluster doctor"));
      assertThat(nodes.startWithText(first, "init", "--dry-run").await().expect(0).output())
          .contains("if primary:", "if replica:");
      assertThat(nodes.isRunning(first)).isFalse();
      one.type(STARTING, "sudo ec2cluster init");
      nodes.run(second, "init").expect(0);
      nodes.start(second, "agent").awaitOutput("postgres: runs as replica");
      ToolRun agent = nodes.start(first, "agent").awaitOutput("postgres: runs as primary");
      try {
        nodes.awaitSuccess(first, "backup", "list");
        assertThat(two.type(BACKUPS, "ec2cluster backup list").output())
            .contains("can be restored from");
        nodes.awaitSuccess(first, "failover");
        String failover = one.type(FAILOVER, "ec2cluster failover").output();
        assertThat(failover).contains(second.id() + " would take over");
        assertPrinted("start/getting-started.md", "TAKES OVER", failover);
        assertPrinted("operate/nodes.md", "POSITION", status(nodes, first));
        assertHealthy(two.type(STARTING, "sudo ec2cluster status"));
        assertThat(one.type(CONFIG, "ec2cluster restart --all --pending").toString())
            .contains("no restart is pending on");

        nodes.run(first, "handover").expect(0);
        nodes.assertReplicates(second, List.of(first));
      } finally {
        Terminal.terminate(agent);
      }

      String url = "jdbc:postgresql://%s:%d/app".formatted(second.address(), nodes.port());
      try (Connection application = DriverManager.getConnection(url, "app", "of-app");
          Statement statement = application.createStatement()) {
        statement.execute("CREATE TABLE orders (id int)");
      }
    }
  }

  @Test
  void redisTakesItsRole() throws IOException {
    try (RedisNodes nodes = new RedisNodes()) {
      RedisNodes.Node first = nodes.node(11);
      RedisNodes.Node second = nodes.node(12);
      Terminal one = terminal.on(first.folder());

      assertNoProblems(one.type(REDIS, "sudo ec2cluster doctor"));
      one.type(REDIS, "sudo ec2cluster init");
      nodes.run(second, "init").expect(0);
      nodes.assertReplicates(first, List.of(second));
      assertHealthy(one.type(REDIS, "sudo ec2cluster status"));
      assertNoProblems(one.type(TROUBLESHOOTING, "ec2cluster doctor"));

      int agentPort = LoopbackPorts.free();
      for (RedisNodes.Node node : List.of(first, second)) {
        nodes.start(nodes.failingOver(node, agentPort), "agent").awaitOutput("runs as");
      }
      nodes.awaitSuccess(first, "lease", "move", "--to", "table");
      nodes.awaitSuccess(first, "failover");
      one.type(STARTING, "sudo ec2cluster failover");
      one.type(FAILOVER, "ec2cluster failover pause --for 2h");
      assertThat(nodes.run(first, "failover").toString()).contains("failover is paused until");
      one.type(FAILOVER, "ec2cluster failover resume");
      nodes.awaitSuccess(first, "failover");

      one.type(CONFIG, "ec2cluster reload");
      one.type(MAINTENANCE, "ec2cluster restart --all");
      nodes.assertReplicates(second, List.of(first));
    }
  }

  @Test
  void theConfigurationIsStoredChangedAndTakenBack() throws IOException {
    try (RedisNodes nodes = new RedisNodes()) {
      RedisNodes.Node node = nodes.failingOver(nodes.node(11), LoopbackPorts.free());
      Terminal one = terminal.on(node.folder());
      nodes.run(node, "init").expect(0);
      nodes.start(node, "agent").awaitOutput("runs as");
      String store = Files.createDirectory(nodes.folder().resolve("store")).toString();
      one.type(
          CONFIG,
          "ec2cluster config move --to s3://example-backups/_config/maindb",
          Map.of("s3://example-backups/_config/maindb", store));
      Eventually.holds(
          () -> assertThat(nodes.run(node, "status").output()).contains("\"configVersion\" : 1"));

      one.type(CONFIG, "ec2cluster config get >cluster.yaml");
      Path file = node.folder().resolve("cluster.yaml");
      Files.writeString(file, Files.readString(file).replace("settings:", "settings:\n    hz: 20"));
      one.type(CONFIG, "ec2cluster config apply cluster.yaml --dry-run");
      assertThat(nodes.ask(node, "INFO", "server")).contains("configured_hz:10");
      one.type(CONFIG, "ec2cluster config apply cluster.yaml");
      assertThat(nodes.ask(node, "INFO", "server")).contains("configured_hz:20");
      assertThat(one.type(CONFIG, "ec2cluster config history").output()).contains("hz: 20");
      one.with(Map.of("VISUAL", "sed -i 's/hz: 20/hz: 30/'"))
          .type(CONFIG, "ec2cluster config edit", Map.of("ec2cluster", "echo y | ec2cluster"));
      assertThat(nodes.ask(node, "INFO", "server")).contains("configured_hz:30");
      assertThat(one.type(CONFIG, "ec2cluster config apply --version 1").errors())
          .contains("every server has to restart for hz");
      assertThat(nodes.ask(node, "INFO", "server")).contains("configured_hz:10");
    }
  }

  @Test
  void theRoleIsMovedAndOutlastsItsTable() throws IOException {
    try (RedisNodes nodes = new RedisNodes()) {
      int agentPort = LoopbackPorts.free();
      RedisNodes.Node first = nodes.failingOver(nodes.node(11), agentPort);
      RedisNodes.Node second = nodes.failingOver(nodes.node(12), agentPort);
      Terminal two = terminal.on(second.folder());
      nodes.run(first, "init").expect(0);
      nodes.run(second, "init").expect(0);
      ToolRun primary = nodes.start(first, "agent");
      ToolRun replica = nodes.start(second, "agent");
      nodes.awaitSuccess(first, "failover");

      two.type(FAILOVER, "ec2cluster lease move --to zone");
      two.type(FAILOVER, "ec2cluster lease move --to table --dry-run");
      assertThat(nodes.zone()).contains("v=1");
      two.type(FAILOVER, "ec2cluster lease move --to table");

      replica.process().destroyForcibly();
      nodes.die(first, primary);
      MoreFiles.deleteRecursively(nodes.folder().resolve("cloud/records"));
      two.type(OUTAGES, "ec2cluster lease move --to zone --force --dry-run");
      assertThat(nodes.zone()).contains("v=2");
      two.type(OUTAGES, "ec2cluster lease move --to zone --force");
      two.type(OUTAGES, "ec2cluster promote --accept-data-loss");
      two.type(OUTAGES, "ec2cluster lease move --to zone --force");
      assertThat(nodes.zone()).contains("v=1", "owner=" + second.id());
    }
  }

  @Test
  void redisIsBackedUpAndRestored() throws IOException {
    try (RedisNodes nodes = new RedisNodes()) {
      RedisNodes.Node node = nodes.node(11);
      RedisNodes.Node replacement = nodes.node(12);
      Path backups = Files.createDirectory(nodes.folder().resolve("backups"));
      for (RedisNodes.Node each : List.of(node, replacement)) {
        Files.writeString(
            each.folder().resolve("config.yaml"),
            "backup: {to: \"%s\"}\n".formatted(backups),
            StandardOpenOption.APPEND);
      }
      Terminal one = terminal.on(node.folder());
      nodes.run(node, "init").expect(0);
      nodes.await(node, "OK", "SET", "key", "saved");
      nodes.run(node, "backup", "now").expect(0);
      one.type(STARTING, "sudo ec2cluster backup list");
      String time = Instant.now().toString();

      nodes.await(node, "OK", "SET", "key", "mistake");
      Path copy = nodes.folder().resolve("before");
      one.type(
          BACKUPS,
          "ec2cluster restore --to \"2026-01-31 12:00:00 UTC\" --into /var/tmp/before",
          Map.of("2026-01-31 12:00:00 UTC", time, "/var/tmp/before", copy.toString()));
      long restored = Long.parseLong(Files.readString(copy.resolve("pid")).strip());
      assertThat(ProcessHandle.of(restored).orElseThrow().destroyForcibly()).isTrue();
      assertThat(nodes.ask(node, "GET", "key")).isEqualTo("mistake");

      one.type(BACKUPS, "ec2cluster restore --to latest --accept-data-loss");
      assertThat(nodes.ask(node, "GET", "key")).isEqualTo("saved");

      nodes.await(node, "OK", "SET", "key", "another mistake");
      one.type(
          BACKUPS,
          "ec2cluster restore --to 2026-01-31T12:00:00Z --accept-data-loss",
          Map.of("2026-01-31T12:00:00Z", time));
      assertThat(nodes.ask(node, "GET", "key")).isEqualTo("saved");

      nodes.kill(node);
      terminal.on(replacement.folder()).type(BACKUPS, "ec2cluster restore --to latest");
      assertThat(nodes.ask(replacement, "GET", "key")).isEqualTo("saved");
    }
  }

  @Test
  void etcdRunsAndIsUpgraded() throws IOException {
    EtcdRunNodes.Node node = new EtcdRunNodes.Node("i-1", "127.75.0.4");
    try (EtcdRunNodes nodes =
        new EtcdRunNodes(Files.createDirectory(folder.resolve("etcd")), List.of(node))) {
      Files.writeString(
          nodes.home(node).resolve("config.yaml"),
          "remote: [sh, -c, 'shift; exec sh -c \"$*\"', ssh]\n",
          StandardOpenOption.APPEND);
      Terminal one = terminal.on(nodes.home(node));

      assertNoProblems(one.type(ETCD, "sudo ec2cluster doctor etcd"));
      ToolRun run = one.serve(UNITS + "etcd.service", "/usr/bin/ec2cluster etcd run", "etcd runs");
      assertHealthy(one.type(ETCD, "ec2cluster etcd status"));
      assertThat(Terminal.ended(one.begin(ETCD, "ec2cluster etcd recover"), 3).errors())
          .contains("nothing to recover");
      assertThat(one.type(ETCD, "ec2cluster etcd upgrade").errors()).contains("nothing to do");
      assertThat(one.type(ETCD, "ec2cluster etcd upgrade --all").errors())
          .contains("i-1 is upgraded");
      Terminal.terminate(run);
      assertThat(nodes.etcd(node)).isEmpty();
    }
  }

  @Test
  void tableOfCoordinationIsMadeOnce() throws IOException {
    assertThat(beforeMoto("etcd").type(ETCD, "ec2cluster etcd coordination create").errors())
        .contains("done: create the DynamoDB table");
    assertThat(beforeMoto("elb").type(ELB, "ec2cluster elb coordination create").errors())
        .contains("already so: create the DynamoDB table");
    for (String page : List.of(STARTING, OUTAGES, "docs/operate/aws.md")) {
      assertThat(beforeMoto("elb").type(page, "ec2cluster coordination create").errors())
          .contains("already so: create the DynamoDB table");
    }
  }

  @Test
  void rdsHasTheReplicasThatAreAskedFor() throws IOException {
    HttpServer cloudWatch = cloudWatchWithoutMetrics();
    // No node is needed.
    Terminal anywhere =
        beforeMoto("rds")
            .with(
                Map.of(
                    "AWS_ENDPOINT_URL_CLOUDWATCH",
                    "http://127.0.0.1:" + cloudWatch.getAddress().getPort(),
                    "EC2CLUSTER_METADATA",
                    "",
                    "AWS_EC2_METADATA_SERVICE_ENDPOINT",
                    "http://127.0.0.1:1"));
    Files.writeString(
        folder.resolve("rds/rds_cluster_conf.json"),
        """
        {"cluster1": {"master_node": {"instance_id": "cluster1m01"}, "replica_nodes": [{"id": "cluster1s01"}, {"id": "cluster1s02"}]}}
        """);
    try (RdsClient rds = rdsWithMaster()) {
      assertNoProblems(anywhere.type(RDS, "ec2cluster doctor rds"));
      anywhere.type(RDS, "ec2cluster rds create-cluster cluster1 --dry-run");
      assertThat(instances(rds)).containsExactly("cluster1m01");
      anywhere.type(RDS, "ec2cluster rds create-cluster cluster1");
      assertThat(instances(rds)).containsExactly("cluster1m01", "cluster1s01", "cluster1s02");
      anywhere.type(RDS, "ec2cluster rds create-cluster cluster1 --max-replicas 1");
      assertThat(instances(rds)).containsExactly("cluster1m01", "cluster1s01");
      assertPrinted(
          "engines/rds.md", "ENDPOINT", anywhere.type(RDS, "ec2cluster rds status").output());
      assertThat(anywhere.type(RDS, "ec2cluster rds schedule cluster1 --format systemd").output())
          .contains("OnCalendar=", "rds", "create-cluster");

      anywhere.type(
          RDS,
          "ec2cluster --region eu-west-1 rds create-cluster cluster1 --clusters"
              + " rds_cluster_conf.json");
      assertThat(instances(rds)).containsExactly("cluster1m01", "cluster1s01", "cluster1s02");
      assertThat(
              anywhere
                  .type(RDS, "ec2cluster rds create-cluster cluster1 --max-replicas 1 --dry-run")
                  .output())
          .contains("remove cluster1s02");
      assertThat(instances(rds)).contains("cluster1s02");
      anywhere.type(RDS, "ec2cluster rds modify-instance cluster1m01 db.r6g.xlarge");
      assertThat(anywhere.type(RDS, "ec2cluster rds status").output()).contains("db.r6g.xlarge");
      assertThat(anywhere.type(RDS, "ec2cluster rds run --dry-run"))
          .satisfies(
              dry -> assertThat(dry.output()).contains("drain cluster1s02"),
              dry -> assertThat(dry.errors()).contains("the schedule asks for"));
      assertThat(anywhere.type(RDS, "ec2cluster rds run --once").errors())
          .contains("the schedule asks for");
      Terminal.terminate(
          anywhere.serve(
              UNITS + "rds.service", "/usr/bin/ec2cluster rds run", "the schedule asks for"));
      monitor(anywhere, "rds");
    } finally {
      cloudWatch.stop(0);
    }
  }

  @Test
  void serviceIsRestartedBehindItsLoadBalancer() throws IOException {
    Map<String, String> web = Map.of("restart web", "restart web1");
    try (WebFleet fleet = WebFleet.start(folder.resolve("fleet"), 3)) {
      Terminal one = terminal.on(folder.resolve("fleet/node1"));

      assertNoProblems(one.type(ELB, "sudo ec2cluster doctor elb"));
      assertPrinted(
          "engines/elb.md", "may leave", one.type(ELB, "sudo ec2cluster elb count").output());
      one.type(ELB, "sudo ec2cluster elb restart web --dry-run", web);
      assertThat(fleet.starts(1)).isEqualTo(1);
      one.type(ELB, "sudo ec2cluster elb restart web", web);
      assertThat(fleet.starts(1)).isEqualTo(2);
      assertThat(fleet.haproxy().inService("web")).isEqualTo(3);
      one.type(UNITS + "elb-repair.service", "/usr/bin/ec2cluster elb repair");
      monitor(one, "elb");
    }
  }

  private static void monitor(Terminal terminal, String engine) {
    String address = "127.0.0.1:" + LoopbackPorts.free();
    Terminal.terminate(
        terminal.serve(
            UNITS + engine + "-monitor.service",
            "/usr/bin/ec2cluster %s monitor --listen 127.0.0.1:2382".formatted(engine),
            Map.of("127.0.0.1:2382", address),
            "serving http://" + address));
  }

  /**
   * A terminal before moto, with the first configuration of this engine's page; below a cluster
   * with a schedule, as the remark beside its command asks for.
   */
  private Terminal beforeMoto(String engine) throws IOException {
    Path node = Files.createDirectories(folder.resolve(engine));
    String configuration = shownConfiguration("engines/" + engine + ".md", engine + ":");
    Files.writeString(
        node.resolve("config.yaml"),
        configuration.replace("keep-at-least: 1", "keep-at-least: 1\n      " + SCHEDULE)
            + "state-dir: %s/state\n".formatted(node));
    Files.writeString(
        node.resolve("metadata.json"), "{\"instance-id\": \"i-1\", \"local-ipv4\": \"10.0.0.1\"}");
    return terminal.on(node).with(moto.environment(REGION));
  }

  /**
   * Gives the nodes the tutorial's configuration, with the zone, addresses and folders of the test.
   */
  private static void configureAsRecommended(PostgresNodes nodes, List<PostgresNodes.Node> members)
      throws IOException {
    Path backups = Files.createDirectory(nodes.folder().resolve("backups"));
    Files.setPosixFilePermissions(backups, PosixFilePermissions.fromString("rwxrwxrwx"));
    for (String name : List.of("postgres", "app")) {
      Path password = Files.writeString(nodes.folder().resolve(name + ".password"), "of-" + name);
      Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-------"));
    }
    String server =
        "\npostgres:\n  data-directory: data\n  port: %d\n  user: %s\n"
            .formatted(nodes.port(), ServerFolder.user("postgres"));
    String shared =
        shownConfiguration("start/getting-started.md", "postgres:")
                .replace("zone-id: Z0123456789ABC", "zone: example.com")
                .replace("/etc/ec2cluster", nodes.folder().toString())
                .replace("172.31.0.0/16", "127.0.0.0/8")
                .replace("s3://my-backups/maindb", backups.toString())
                .replace("\npostgres:\n", server)
            + "cloud: local\nlocal-dir: ../cloud\nstate-dir: state\n";
    int agentPort = LoopbackPorts.free();
    for (PostgresNodes.Node node : members) {
      Files.writeString(
          node.folder().resolve("config.yaml"),
          shared.replace("0.0.0.0:8008", node.address() + ":" + agentPort));
    }
  }

  /** A page's first configuration with a line that begins so. */
  private static String shownConfiguration(String page, String line) throws IOException {
    return Document.read(page).yaml().stream()
        .filter(text -> ("\n" + text).contains("\n" + line))
        .findFirst()
        .orElseThrow();
  }

  /** Moto does not answer the SDK's requests in CBOR. This answers each with an empty map. */
  private static HttpServer cloudWatchWithoutMetrics() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.getRequestBody().readAllBytes();
            exchange.getResponseHeaders().add("smithy-protocol", "rpc-v2-cbor");
            exchange.sendResponseHeaders(200, 1);
            exchange.getResponseBody().write(0xa0);
          }
        });
    server.start();
    return server;
  }

  private RdsClient rdsWithMaster() {
    RdsClient rds =
        RdsClient.builder()
            .endpointOverride(moto.endpoint())
            .region(Region.of(REGION))
            .credentialsProvider(
                StaticCredentialsProvider.create(AwsBasicCredentials.create("testing", "testing")))
            .build();
    rds.createDBInstance(request ->
        request
            .dbInstanceIdentifier("cluster1m01")
            .engine("mysql")
            .dbInstanceClass("db.r6g.large")
            .allocatedStorage(20)
            .backupRetentionPeriod(1)
            .masterUsername("root")
            .masterUserPassword("not-a-secret"));
    return rds;
  }

  private static List<String> instances(RdsClient rds) {
    return rds.describeDBInstances().dbInstances().stream()
        .map(instance -> instance.dbInstanceIdentifier())
        .filter(id -> id.startsWith("cluster1"))
        .sorted()
        .toList();
  }

  private static String status(PostgresNodes nodes, PostgresNodes.Node node) {
    return nodes.startWithText(node, "status").await().output();
  }

  private static void assertNoProblems(ToolResult doctor) {
    assertThat(doctor.output()).contains("0 problems");
  }

  private static void assertHealthy(ToolResult status) {
    assertThat(status.output()).contains("healthy");
  }
}
