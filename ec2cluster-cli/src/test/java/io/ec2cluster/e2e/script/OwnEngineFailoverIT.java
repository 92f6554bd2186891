package io.ec2cluster.e2e.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.documents.Document;
import io.ec2cluster.e2e.support.Tool;
import io.ec2cluster.e2e.support.ToolResult;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.host.ServerKill;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The engines of {@code docs/applications/extending.md}, cron and Memcached, fail over. */
@Tag("ci")
@Timeout(180)
class OwnEngineFailoverIT {
  private static final String JOB = "0 1 * * * root /usr/bin/true\n";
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
    String cron = Document.read("applications/extending.md").java().get(0);
    arguments.add(Files.writeString(folder.resolve("CronEngine.java"), cron).toString());
    try (Stream<Path> memcached = Files.walk(Path.of("src/it/memcached/src/main/java"))) {
      memcached.filter(Files::isRegularFile).forEach(file -> arguments.add(file.toString()));
    }
    arguments.addAll(List.of("-d", classes.toString()));
    build("javac", arguments.toArray(String[]::new));
    Files.writeString(
        Files.createDirectories(classes.resolve("META-INF/services"))
            .resolve("io.ec2cluster.spi.EngineModule"),
        "com.example.memcached.MemcachedEngine\ncom.example.CronEngine\n");
    Path plugIns = Files.createDirectory(folder.resolve("plugins"));
    build("jar", "cf", plugIns + "/own.jar", "-C", classes.toString(), ".");
    tool = new Tool(folder, Map.of("EC2CLUSTER_PLUGINS", plugIns.toString()));
  }

  @AfterEach
  void stop() throws Exception {
    tool.close();
    for (int number : NODES) {
      killMemcached(number);
    }
  }

  @Test
  void aMemcachedThatCrashesIsReplacedAndComesBackAsAReplica() throws Exception {
    start("memcached", "{port: %d}".formatted(port));
    assertThat(run(11, "doctor").output()).contains("runs as primary");

    assertThat(killMemcached(11)).as("it found something to kill").isOne();

    agents.get(1).awaitOutput("takeover: i-12 is the primary of own");
    agents.get(0).awaitOutput("is a replica again");
    awaitSuccessor(11);
    run(12, "status").expect(0);
  }

  @Test
  @Tag("full")
  void theJobsOfASilentPrimaryMove() throws Exception {
    start(
        "cron",
        "{jobs: %s, crontab: crontab}".formatted(Files.writeString(folder.resolve("jobs"), JOB)));
    assertThat(node(11).resolve("crontab")).hasContent(JOB);
    assertThat(node(12).resolve("crontab")).content().doesNotContain(JOB);

    agents.get(0).process().destroyForcibly();

    agents.get(1).awaitOutput("takeover: i-12 is the primary of own");
    assertThat(node(11).resolve("crontab")).doesNotExist();
    assertThat(node(12).resolve("crontab")).hasContent(JOB);
  }

  private void start(String engine, String section) throws Exception {
    for (int number : NODES) {
      Files.writeString(
          Files.createDirectory(node(number)).resolve("metadata.json"),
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
              .formatted(engine, section, number, agentPort));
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

  private int killMemcached(int number) throws IOException, InterruptedException {
    Path directory = node(number).resolve("state/memcached-" + port);
    return new ProcessBuilder(ServerKill.command(directory, List.of("memcached")))
        .start()
        .waitFor();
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
