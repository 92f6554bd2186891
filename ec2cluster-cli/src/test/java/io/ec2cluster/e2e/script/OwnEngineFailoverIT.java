package io.ec2cluster.e2e.script;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.documents.Document;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.e2e.support.Tool;
import io.ec2cluster.e2e.support.ToolResult;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.host.ServerKill;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The engines of {@code docs/applications/extending.md}, MariaDB, cron and a script, fail over. */
@Tag("ci")
@Timeout(300)
class OwnEngineFailoverIT {
  private static final String JOB = "0 1 * * * root /usr/bin/true\n";
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final List<Integer> NODES = List.of(11, 12);

  private final int agentPort = LoopbackPorts.free();
  private final int port = LoopbackPorts.free();
  private final List<ToolRun> agents = new ArrayList<>();
  private Path folder;
  private Tool tool;

  @BeforeEach
  void buildThePlugIn(@TempDir Path temporary) throws IOException {
    folder = temporary;
    Path classes = Files.createDirectories(folder.resolve("classes"));
    List<String> arguments =
        new ArrayList<>(List.of("-proc:none", "-cp", System.getProperty("java.class.path", "")));
    arguments.add("src/it/first/src/main/java/com/example/CronEngine.java");
    try (Stream<Path> mariadb = Files.walk(Path.of("src/it/mariadb/src/main/java"))) {
      mariadb.filter(Files::isRegularFile).forEach(file -> arguments.add(file.toString()));
    }
    arguments.addAll(List.of("-d", classes.toString()));
    build("javac", arguments.toArray(String[]::new));
    Files.writeString(
        Files.createDirectories(classes.resolve("META-INF/services"))
            .resolve("io.ec2cluster.spi.EngineModule"),
        "com.example.mariadb.MariaDbEngine\ncom.example.CronEngine\n");
    Path plugIns = Files.createDirectory(folder.resolve("plugins"));
    build("jar", "cf", plugIns + "/own.jar", "-C", classes.toString(), ".");
    tool = new Tool(folder, Map.of("EC2CLUSTER_PLUGINS", plugIns.toString()));
  }

  @AfterEach
  void stop() throws Exception {
    tool.close();
    for (int number : NODES) {
      kill(number);
      kill(node(number).resolve("data.new"));
    }
  }

  @Test
  void mariaDbKeepsItsRowsThroughAHandoverAndATakeover() throws Exception {
    Path password = Files.writeString(folder.resolve("password"), "it's a secret");
    start(
        "mariadb",
        number ->
            "{data-directory: data, port: %d, user: %s, password-file: %s, options: [--innodb-log-file-size=4M]}"
                .formatted(port, System.getProperty("user.name", ""), password));
    assertThat(run(11, "doctor").output()).contains("runs as primary", "none is missing");
    sql(11, "CREATE DATABASE shop; CREATE TABLE shop.orders AS SELECT 1 AS id");

    run(11, "handover").expect(0);
    sql(12, "INSERT INTO shop.orders VALUES (2)");
    awaitOrders(11, "1,2");
    awaitSuccessor(11);

    assertThat(kill(12)).as("it found something to kill").isOne();
    agents.get(0).awaitOutput("takeover: i-11 is the primary of own");
    sql(11, "INSERT INTO shop.orders VALUES (3)");
    agents.get(1).awaitOutput("is a replica again");
    awaitOrders(12, "1,2,3");
    awaitSuccessor(12);
    run(11, "status").expect(0);
  }

  @Test
  void theScriptsRedisKeepsItsKeysThroughATakeoverAndAHandover() throws Exception {
    Document page = Document.read("applications/extending.md");
    for (int number : NODES) {
      Path data = Files.createDirectories(node(number).resolve("data"));
      Files.writeString(data.resolve("redis.conf"), "repl-diskless-sync-delay 0\n");
      String script = page.files().getOrDefault("/opt/cache/node", "");
      Files.setPosixFilePermissions(
          Files.writeString(data.resolve("node"), script.replace("7379", "" + port)),
          PosixFilePermissions.fromString("rwx------"));
    }
    String section = page.yaml().getLast().replace("engine: script\nscript:", "");
    start("script", number -> section.replace("/opt/cache", node(number) + "/data"));
    assertThat(redis(11, "INCR", "visits")).isEqualTo("1");

    Eventually.holds(PATIENCE, () -> assertThat(redis(12, "GET", "visits")).isEqualTo("1"));

    // Not after the handover: for some seconds then, a crashed primary is restarted instead.
    assertThat(kill(11)).as("it found something to kill").isOne();
    agents.get(1).awaitOutput("takeover: i-12 is the primary of own");
    assertThat(redis(12, "INCR", "visits")).isEqualTo("2");
    agents.get(0).awaitOutput("is a replica again");
    Eventually.holds(PATIENCE, () -> assertThat(redis(11, "GET", "visits")).isEqualTo("2"));
    awaitSuccessor(11);

    run(12, "handover").expect(0);
    assertThat(redis(11, "INCR", "visits")).isEqualTo("3");
    Eventually.holds(PATIENCE, () -> assertThat(redis(12, "GET", "visits")).isEqualTo("3"));
  }

  @Test
  void theJobsOfASilentPrimaryMove() throws Exception {
    Path jobs = Files.writeString(folder.resolve("jobs"), JOB);
    start("cron", number -> "{jobs: %s, crontab: crontab}".formatted(jobs));
    assertThat(node(11).resolve("crontab")).hasContent(JOB);
    assertThat(node(12).resolve("crontab")).content().doesNotContain(JOB);

    agents.get(0).process().destroyForcibly();

    agents.get(1).awaitOutput("takeover: i-12 is the primary of own");
    assertThat(node(11).resolve("crontab")).doesNotExist();
    assertThat(node(12).resolve("crontab")).hasContent(JOB);
  }

  private void start(String engine, IntFunction<String> section) throws Exception {
    for (int number : NODES) {
      Files.writeString(
          Files.createDirectories(node(number)).resolve("metadata.json"),
          "{\"instance-id\": \"i-%d\", \"local-ipv4\": \"127.0.0.%1$d\"}".formatted(number));
      Files.writeString(
          node(number).resolve("config.yaml"),
          """
          cluster: own
          engine: %s
          %1$s: %s
          cloud: local
          local-dir: ../cloud
          state-dir: state
          dns: {zone: example.com, primary-name: primary.example.com, replica-name: replica.example.com}
          failover: automatic
          failover-after: 5s
          agent: {listen: "127.0.0.%d:%d"}
          """
              .formatted(engine, section.apply(number), number, agentPort));
      run(number, "init").expect(0);
      agents.add(tool.start(Tool.arguments(node(number), "agent")));
    }
    awaitSuccessor(12);
  }

  private void awaitSuccessor(int number) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    ToolResult shown = run(number, "failover", "show");
    while (shown.exitCode() != 0 && System.nanoTime() - end < 0) {
      Thread.sleep(500);
      shown = run(number, "failover", "show");
    }
    assertThat(shown.expect(0).toString()).contains("i-" + number + " would take over");
  }

  private int kill(int number) throws IOException, InterruptedException {
    return kill(node(number).resolve("data"));
  }

  private static int kill(Path data) throws IOException, InterruptedException {
    return new ProcessBuilder(ServerKill.command(data, List.of("mariadbd", "redis-server")))
        .start()
        .waitFor();
  }

  private void awaitOrders(int number, String ids) {
    Eventually.holds(
        PATIENCE,
        () ->
            assertThat(sql(number, "SELECT group_concat(id ORDER BY id) FROM shop.orders"))
                .isEqualTo(ids));
  }

  private String sql(int number, String statements) {
    Path socket = node(number).resolve("data/mariadb.sock");
    return output("mariadb", "--no-defaults", "--socket=" + socket, "-Ne", statements);
  }

  private String redis(int number, String command, String key) {
    return output("redis-cli", "-h", "127.0.0." + number, "-p", "" + port, command, key);
  }

  private static String output(String... command) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      String said = process.inputReader(UTF_8).readAllAsString().strip();
      assertThat(process.onExit().join().exitValue()).as(said).isZero();
      return said;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private ToolResult run(int number, String... command) {
    return tool.start(Tool.arguments(node(number), command)).await();
  }

  private Path node(int number) {
    return folder.resolve("node" + number);
  }

  private static void build(String program, String... arguments) {
    assertThat(ToolProvider.findFirst(program).orElseThrow().run(System.out, System.err, arguments))
        .isZero();
  }
}
