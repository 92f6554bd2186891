package io.ec2cluster.cli.internal.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Time;
import io.ec2cluster.aws.AwsRetry;
import io.ec2cluster.coordination.RecordKey;
import io.ec2cluster.coordination.RecordStore;
import io.ec2cluster.coordination.StoredRecord;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.internal.cloud.aws.DynamoDbTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** The jar and the script {@code try}, as a person runs them. */
class StackCommandIT extends OnStage {
  private static final String PROGRAM = Path.of("bin", "ec2cluster").toAbsolutePath().toString();
  private static final String TRY =
      Path.of("deploy", "cloudformation", "try").toAbsolutePath().toString();

  /** In a process group of its own, and without the ignored SIGINT of a build in the background. */
  private Process start(String input, String... command) throws IOException {
    List<String> line = new ArrayList<>(List.of("setsid", "env", "--default-signal=INT"));
    line.addAll(List.of(command));
    ProcessBuilder builder =
        new ProcessBuilder(line)
            .directory(stage.folder.toFile())
            .redirectErrorStream(true)
            .redirectInput(Files.writeString(stage.folder.resolve("input"), input).toFile())
            .redirectOutput(stage.folder.resolve("output").toFile());
    builder.environment().keySet().removeIf(key -> key.startsWith("AWS_"));
    builder.environment().putAll(stage.account.environment());
    return builder.start();
  }

  private void expect(Process process, int exitCode, String... words) throws InterruptedException {
    int code = process.waitFor();
    assertThat(stage.folder.resolve("output")).content().contains(words);
    assertThat(code).isEqualTo(exitCode);
  }

  private void pressCtrlCAt(String words, Process process)
      throws IOException, InterruptedException {
    Eventually.holds(
        Duration.ofMinutes(3),
        () -> assertThat(stage.folder.resolve("output")).content().contains(words));
    assertThat(new ProcessBuilder("sh", "-c", "kill -INT -" + process.pid()).start().waitFor())
        .isZero();
  }

  @Test
  void nothingIsMadeWithoutAYes() throws IOException, InterruptedException {
    expect(start("", PROGRAM, "stack", "create", "maindb", "--engine", "postgre"), 2, "postgres");
    expect(
        start("", PROGRAM, "stack", "create", "maindb", "--engine", "redis"),
        2,
        "You pay AWS for",
        "--yes");
    expect(start("\n", TRY), 3, "Go on?", "nothing was changed");
    Process asking = start("", "sh", "-c", "mkfifo silent; exec \"$0\" <>silent", TRY);
    pressCtrlCAt("Go on?", asking);
    expect(asking, 130, "nothing was changed");
    assertThat(stage.folder.resolve("output")).content().doesNotContain("costs money");
    expect(
        start("", PROGRAM, "stack", "create", "maindb", "--engine", "redis", "--yes", "--dry-run"),
        0,
        "3 redis nodes");

    assertThat(stage.account.takeChanges()).isEmpty();
  }

  @Test
  void creationGoesOnAfterCtrlC() throws IOException, InterruptedException {
    stage.boot = new CountDownLatch(1);
    Process first = start("y\n", PROGRAM, "stack", "create", "maindb", "--engine", "postgres");
    pressCtrlCAt("Pending:Wait", first);
    expect(first, 130, "Run the same command again");

    stage.boot.countDown();
    expect(
        start("", PROGRAM, "stack", "create", "maindb", "--engine", "postgres", "--output", "json"),
        0,
        "\"UrlForLibpq\" : \"postgresql://app@primary.maindb.");
    assertThat(stage.account.stacks().statuses()).containsExactly("CREATE_COMPLETE");
    assertThat(stage.folder.resolve("maindb.yaml")).exists();
  }

  @Test
  void fileOfAnEtcdStackIsAValidConfiguration() throws IOException, InterruptedException {
    var _ = stage.plan("maindb", StackEngine.ETCD).run().get();

    expect(
        start("", PROGRAM, "--config", "maindb.yaml", "config", "show"),
        0,
        "etcd.group.auto-scaling-group",
        "certificates.authority",
        "/_config/maindb");
  }

  @Test
  void aStackWithoutAPrimaryIsDeletedOnlyIfTheLastBackupIsSkipped()
      throws IOException, InterruptedException {
    stage.create();
    String zone = stage.stack().parameter("HostedZoneId");
    new ClusterRecords(stage.aws, zone, "maindb." + Zones.OWN, StackEngine.POSTGRES).delete();

    expect(
        start("", PROGRAM, "stack", "delete", "maindb", "--yes"),
        3,
        "Stop the clients",
        "no last backup is confirmed",
        "no published primary");
    assertThat(stage.nodes).hasSize(3);

    expect(start("", PROGRAM, "stack", "delete", "maindb", "--yes", "--skip-backup"), 0, "deleted");
  }

  @Test
  void anEtcdStackIsDeletedOnceItsLeaderHasKeptASnapshot()
      throws IOException, InterruptedException {
    var _ = stage.plan("maindb", StackEngine.ETCD).run().get();
    Time time = Time.system();
    AwsRetry retry = new AwsRetry(time, new Random(), Duration.ofSeconds(30));
    RecordStore records =
        new RecordStore(
            new DynamoDbTable(() -> stage.aws.dynamoDb, stage.stack().output("Table"), retry),
            time,
            new Random());

    Process deletion = start("", PROGRAM, "stack", "delete", "maindb", "--yes");
    Eventually.holds(
        Duration.ofMinutes(1),
        () -> assertThat(stage.folder.resolve("output")).content().contains("take the request"));
    assertThat(stage.nodes).hasSize(3);
    StoredRecord request =
        records.read(RecordKey.of("etcd", "maindb", "snapshot-request")).orElseThrow();
    assertThat(records.replace(request, request.value().replace("WANTED", "KEPT"))).isPresent();

    expect(deletion, 0, "is deleted");
  }

  @Test
  void tryLeavesNothingAfterCtrlC() throws IOException, InterruptedException {
    stage.boot = new CountDownLatch(1);
    Process script = start("", TRY, "--yes");
    pressCtrlCAt("Pending:Wait", script);

    expect(script, 130, "is deleted");
    assertThat(stage.account.stacks().statuses()).containsExactly("DELETE_COMPLETE");
    assertThat(stage.aws.s3.listBuckets().buckets()).isEmpty();
    assertThat(stage.aws.ec2.describeVolumes().volumes()).isEmpty();
    assertThat(stage.aws.route53.listHostedZones().hostedZones()).isEmpty();
    assertThat(stage.aws.sns.listTopics().topics()).isEmpty();
  }
}
