package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Volume;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ObjectCannedACL;

/**
 * A stack whose nodes have the pooler by their user data is updated to user data without it. Its
 * old node is replaced as the manual says, and the volume that it leaves is pruned.
 */
@OnHosts
@Timeout(1500)
class EarlierStackIT {
  private static final Engine ENGINE = Engine.POSTGRES;

  @Test
  void theApplicationNoticesNothing(@TempDir Path folder) throws IOException, InterruptedException {
    try (Vpc vpc = new Vpc("earlier-stack");
        Ec2Client ec2 = vpc.client(Ec2Client.builder())) {
      Map<String, String> parameters = Map.of("InstanceCount", "3", "ExtraPackages", "etcd-client");
      Stack stack = Stack.of(vpc, ENGINE, Program.deb(), parameters);
      offerSsmAgent(vpc, folder);
      List<Host> nodes = stack.boot(ENGINE.dataFolder);
      Host old = nodes.get(0);
      Host early = nodes.get(1);
      Host added = nodes.get(2);
      old.run(
          "sed \"s/pooler='no'/pooler=yes/\" /root/user-data >/root/earlier; bash /root/earlier");
      ClassArchive.install(old);
      Await.until(() -> sql(old, "CREATE TABLE written AS SELECT 7 AS number"));

      assertThat(early.attempt("bash /root/user-data").output())
          .contains("its nodes have other settings", "ec2cluster config apply");
      assertThat(Stack.signals(vpc, early)).contains("maindb-arrival ABANDON");
      early.powerOff();

      old.runAsOperator(
          "cd /root; ec2cluster config get >cluster.yaml && ec2cluster config apply cluster.yaml");
      added.run("bash /root/user-data");
      ClassArchive.install(added);

      added.run("dpkg --status etcd-client amazon-ssm-agent");
      Cluster cluster = new Cluster(vpc, ENGINE, Stack.NAME, List.of(old, added));
      assertThat(cluster.awaitAll()).isEqualTo(old);
      Await.until(() -> assertThat(sql(added, ENGINE.reading)).isEqualTo("7"));

      cluster.awaitAll().run("ec2cluster handover");
      assertThat(cluster.awaitAll()).isEqualTo(added);
      added.run("ec2cluster reload");
      sql(added, "INSERT INTO written VALUES (8)");

      String copy = dataVolume(ec2, old);
      String unknown =
          ec2.createVolume(request -> request.availabilityZone(Vpc.REGION + "a").size(8))
              .volumeId();
      tag(ec2, copy, "Name");
      tag(ec2, copy, "ec2cluster:group");
      tag(ec2, unknown, "Name");
      vpc.metadata(old).put("meta-data/autoscaling/target-lifecycle-state", "Terminated");
      Await.until(() -> assertThat(old.log()).contains("is held: 1 of the nodes that stay"));
      stack.resize(4);
      Host last = stack.launch(ENGINE.dataFolder).get(0);
      Await.until(() -> assertThat(Stack.signals(vpc, old)).contains("maindb-departure CONTINUE"));
      stack.terminate(old);
      new Cluster(vpc, ENGINE, Stack.NAME, List.of(added, last)).awaitAll();
      Await.until(() -> assertThat(sql(last, "SELECT sum(number) FROM written")).isEqualTo("15"));
      assertThat(added.runAsOperator("ec2cluster volumes prune --dry-run 2>&1"))
          .contains("Delete " + copy)
          .containsPattern(unknown + " .* stays: ");
      assertThat(ec2.describeVolumes().volumes()).map(Volume::volumeId).contains(copy);
      added.runAsOperator("ec2cluster volumes prune");
      assertThat(ec2.describeVolumes().volumes())
          .map(Volume::volumeId)
          .contains(unknown)
          .doesNotContain(copy);

      stack.terminate(last);
      Shell.Result alone = added.attempt(Host.asOperator("ec2cluster volumes prune"));
      assertThat(alone.exitCode()).as(alone.output()).isEqualTo(3);
    }
  }

  /** Through the node's pooler. */
  private static String sql(Host server, String sql) {
    return server.run(
        "PGPASSWORD=%s psql -XAtq -h %s -p 6432 -U app -c '%s'"
            .formatted(Stack.APPLICATION_PASSWORD, server.address(), sql));
  }

  private static String dataVolume(Ec2Client ec2, Host node) {
    return ec2
        .describeInstances(request -> request.instanceIds(node.instanceId()))
        .reservations()
        .get(0)
        .instances()
        .get(0)
        .blockDeviceMappings()
        .stream()
        .filter(disk -> disk.deviceName().equals("/dev/sdf"))
        .findFirst()
        .orElseThrow()
        .ebs()
        .volumeId();
  }

  /** moto 5.2.1 does not give volumes the tags of their launch template. */
  private static void tag(Ec2Client ec2, String volume, String key) {
    var tag =
        software.amazon.awssdk.services.ec2.model.Tag.builder().key(key).value(Stack.NAME).build();
    ec2.createTags(request -> request.resources(volume).tags(List.of(tag)));
  }

  /** An empty package in the place of AWS's. */
  private static void offerSsmAgent(Vpc vpc, Path folder) {
    String architecture =
        Shell.run(
            """
            cd "$1"; mkdir -p agent/DEBIAN
            printf '%s\\n' 'Package: amazon-ssm-agent' 'Version: 1' 'Architecture: all' \\
              'Maintainer: none' 'Description: empty' >agent/DEBIAN/control
            dpkg-deb --build agent >/dev/null; dpkg --print-architecture
            """,
            folder);
    String bucket = "amazon-ssm-" + Vpc.REGION;
    String key = "latest/debian_" + architecture + "/amazon-ssm-agent.deb";
    try (S3Client s3 = vpc.client(S3Client.builder().forcePathStyle(true))) {
      s3.createBucket(request -> request.bucket(bucket));
      s3.putObject(
          request -> request.bucket(bucket).key(key).acl(ObjectCannedACL.PUBLIC_READ),
          folder.resolve("agent.deb"));
    }
  }
}
