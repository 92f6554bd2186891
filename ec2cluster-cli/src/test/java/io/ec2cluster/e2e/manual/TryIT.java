package io.ec2cluster.e2e.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.dns.RecordType;
import io.ec2cluster.e2e.postgres.PostgresNodes;
import io.ec2cluster.e2e.postgres.PostgresNodes.BackEnd;
import io.ec2cluster.e2e.postgres.PostgresNodes.Node;
import io.ec2cluster.e2e.support.AwsFixture;
import io.ec2cluster.e2e.support.Tool;
import io.ec2cluster.e2e.support.ToolRun;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import io.ec2cluster.testing.standin.MotoExtension;
import io.ec2cluster.testing.standin.MotoServer;
import io.ec2cluster.testing.standin.PackagedServer;
import io.ec2cluster.testing.standin.Sample;
import io.ec2cluster.testing.standin.Signals;
import io.ec2cluster.testing.standin.SsmNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The script {@code deploy/cloudformation/try}, over moto. */
@Tag("ci")
@ExtendWith(MotoExtension.class)
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class TryIT {
  private static final String APPLICATION =
      """
      hba: ["host app app 0.0.0.0/0 scram-sha-256"]
        users: {app: {password-file: '%s'}}
        databases: {app: {owner: app}}\
      """;

  private final MotoServer moto;
  private final TryStage stage;

  TryIT(MotoServer moto, @TempDir Path directory) throws IOException, InterruptedException {
    this.moto = moto;
    this.stage = new TryStage(moto, directory);
  }

  @AfterEach
  void close() throws IOException {
    stage.close();
  }

  /**
   * The instances are moto's. What runs on them are nodes of this machine: real servers with real
   * agents, which find each other over a zone of their own.
   */
  @Test
  @Tag("full")
  void aRealClusterPassesAndNothingIsLeft(@TempDir Path directory)
      throws IOException, InterruptedException {
    Path password = Files.writeString(directory.resolve("app.password"), "of-the-app\n");
    Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-------"));
    int agentPort = LoopbackPorts.free();
    try (AwsFixture aws = new AwsFixture(moto);
        PostgresNodes nodes =
            new PostgresNodes(
                BackEnd.aws(aws)
                    .failingOver(agentPort)
                    .with(APPLICATION.formatted(password), "coordination: {table: try-nodes}"))) {
      Process running = stage.startTry();
      String name = await(stage::name);
      List<String> instances =
          await(() -> Optional.of(aws.running(name)).filter(found -> found.size() == 3));
      List<Node> machines = new ArrayList<>();
      for (String instance : instances) {
        machines.add(nodes.node(11 + machines.size(), instance, AwsFixture.metadata()));
      }
      nodes.run(machines.get(0), "coordination", "create").expect(0);
      nodes.initAtOnce(machines).forEach(result -> result.expect(0));
      Map<Node, ToolRun> agents = new HashMap<>();
      machines.forEach(node -> agents.put(node, nodes.start(node, "agent")));
      Path programs = programs(nodes, password);
      machines.forEach(node -> stage.register(node.id(), machine(node, nodes, programs, aws)));

      while (!running.waitFor(1, TimeUnit.SECONDS)) {
        resolve(aws, nodes, "primary");
        resolve(aws, nodes, "replica");
        List<String> alive = aws.running(name);
        Map<Node, ToolRun> ended = new HashMap<>(agents);
        ended.keySet().removeIf(node -> alive.contains(node.id()));
        ended.forEach(nodes::die);
        agents.keySet().removeAll(ended.keySet());
      }

      assertThat(stage.said())
          .contains(
              "ok: a primary and two replicas",
              "ok: handover from ",
              "a replica took over, and there were no writes for ",
              "everything is removed");
      assertThat(running.exitValue()).isZero();
      assertThat(stage.left(name)).isEmpty();
    }
  }

  /** What the nodes' machines have beside ec2cluster's own environment. */
  private static Path programs(PostgresNodes nodes, Path password) throws IOException {
    Path folder = Files.createDirectory(nodes.folder().resolve("machine"));
    TryStage.writeProgram(
        folder.resolve("ec2cluster"),
        """
        #!/bin/sh
        export PATH="$PLAIN"
        exec sh '%s' --config "$NODE/config.yaml" --metadata "$NODE/metadata.json" "$@"
        """
            .formatted(Tool.launcher()));
    TryStage.writeProgram(folder.resolve("systemctl"), "#!/bin/sh\n");
    TryStage.writeProgram(folder.resolve("aws"), "#!/bin/sh\ncat '%s'\n".formatted(password));
    // No resolver of this machine knows the names.
    TryStage.writeProgram(
        folder.resolve("psql"),
        """
        #!/bin/sh
        case "$*" in
          *host=primary.try.*) PGHOSTADDR=$(cat '%1$s/primary') && export PGHOSTADDR ;;
          *host=replica.try.*) PGHOSTADDR=$(cat '%1$s/replica') && export PGHOSTADDR ;;
        esac
        PGPORT=%2$d exec '%3$s' "$@"
        """
            .formatted(folder, nodes.port(), PostgresNodes.bin("psql")));
    return folder;
  }

  private static SsmNode machine(Node node, PostgresNodes nodes, Path programs, AwsFixture aws) {
    Map<String, String> environment = new HashMap<>(aws.environment());
    environment.put("PATH", programs + ":" + PackagedServer.searchPath());
    environment.put("PLAIN", PackagedServer.searchPath());
    environment.put("NODE", node.folder().toString());
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.put("EC2CLUSTER_JAVA_OPTS", "-Xmx96m");
    return new SsmNode(nodes.folder(), environment, SsmNode.Agent.RUNNING);
  }

  private static void resolve(AwsFixture aws, PostgresNodes nodes, String name) throws IOException {
    Optional<String> address =
        aws.zone().contents(DnsName.of(name + ".maindb.example.com")).stream()
            .filter(set -> set.type() == RecordType.A)
            .map(RecordSet::target)
            .flatMap(Optional::stream)
            .findFirst();
    Path next = nodes.folder().resolve("machine/next");
    Files.writeString(next, address.orElse("127.0.0.99"));
    Files.move(next, next.resolveSibling(name), StandardCopyOption.REPLACE_EXISTING);
  }

  @Test
  @Tag("full")
  void ctrlCRemovesEverything() throws IOException, InterruptedException {
    Process running = stage.startTry();
    String name = await(stage::name);
    await(() -> Optional.of(stage.said()).filter(output -> output.contains("waiting until")));
    // The volume of an instance that has ended.
    stage.aws(
        "ec2",
        "create-volume",
        "--size=8",
        "--availability-zone=eu-west-1a",
        "--tag-specifications=ResourceType=volume,Tags=[{Key=Name,Value=%s}]".formatted(name));
    assertThat(stage.left(name)).hasSize(TryStage.lists());
    // A node has written it.
    String zone =
        stage.aws(
            "route53",
            "list-hosted-zones",
            "--output=text",
            "--query=HostedZones[?Name=='" + name + ".internal.'].Id");
    stage.aws(
        "route53",
        "change-resource-record-sets",
        "--hosted-zone-id=" + zone.strip(),
        "--change-batch",
        """
        {"Changes": [{"Action": "CREATE", "ResourceRecordSet": {"Name": "primary.try.%s.internal",
          "Type": "A", "TTL": 5, "ResourceRecords": [{"Value": "10.0.0.5"}]}}]}
        """
            .formatted(name));

    Signals.send("INT", running.toHandle());

    assertThat(running.waitFor()).isEqualTo(130);
    assertThat(stage.said()).endsWith("everything is removed\n");
    assertThat(stage.left(name)).isEmpty();
  }

  static List<String> steps() {
    return Sample.oneOf(List.of("create-stack", "create-hosted-zone", "s3 cp"));
  }

  @ParameterizedTest
  @MethodSource("steps")
  @Tag("full")
  void aRefusedStepLeavesNothing(String step) throws IOException, InterruptedException {
    stage.refuse(step);

    assertThat(stage.startTry().waitFor()).isEqualTo(5);

    assertThat(stage.said()).contains("AccessDenied, says the test", "everything is removed");
    assertThat(stage.left(await(stage::name))).isEmpty();
  }

  @Test
  @Tag("full")
  void whatCannotBeRemovedIsNamedAndRemovedLater() throws IOException, InterruptedException {
    stage.hurry(60);
    stage.refuse("delete-hosted-zone");

    assertThat(stage.startTry().waitFor()).isEqualTo(5);

    String name = await(stage::name);
    assertThat(stage.said())
        .contains(
            "FAILED: the nodes did not become a cluster",
            "the zone of " + name + " is not removed:\n",
            "AccessDenied, says the test",
            "NOT REMOVED: zone.")
        .endsWith("/try --remove " + name + "\n");
    assertThat(stage.left(name)).containsExactly("route53 list-hosted-zones");

    stage.allow();
    assertThat(stage.start("--remove", name).waitFor()).isZero();

    assertThat(stage.left(name)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "--no", "--jar", "--yes --jar /none", "--remove maindb"})
  void wrongUseMakesNothing(String arguments) throws IOException, InterruptedException {
    stage.refuse("create-\\|put-\\|s3 \\|delete-\\|terminate-");
    String[] words = arguments.isEmpty() ? new String[0] : arguments.split(" ");

    assertThat(stage.start(words).waitFor()).isEqualTo(2);

    assertThat(stage.said()).contains("try: ").doesNotContain("AccessDenied", "remov");
  }

  private static <T> T await(Look<T> check) throws IOException, InterruptedException {
    long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(3);
    Optional<T> found = check.find();
    while (found.isEmpty() && System.nanoTime() - end < 0) {
      Thread.sleep(200);
      found = check.find();
    }
    return found.orElseThrow();
  }

  /** Looks for something that may not be there yet. */
  private interface Look<T> {
    Optional<T> find() throws IOException;
  }
}
