package io.ec2cluster.cli.internal.stack;

import static io.ec2cluster.cli.internal.stack.StackStage.NAME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.route53.model.RRType;

class StackDeletionIT extends OnStage {
  private void backUp(String bucket) {
    for (String version : List.of("first", "second")) {
      stage.aws.s3.putObject(
          request -> request.bucket(bucket).key("maindb/backup.info"),
          RequestBody.fromString(version));
    }
  }

  private List<String> buckets() {
    return stage.aws.s3.listBuckets().buckets().stream().map(bucket -> bucket.name()).toList();
  }

  @Test
  void dataStaysUntilItIsDeletedOnPurpose() {
    stage.create();
    String bucket = stage.stack().output("BackupBucket");
    backUp(bucket);
    stage.account.loseFirstAnswers();

    StackPlan.Result result = stage.delete(NAME, false);

    assertThat(stage.account.stacks().statuses()).containsExactly("DELETE_COMPLETE");
    assertThat(stage.names(stage.stack().parameter("HostedZoneId"))).isEmpty();
    assertThat(stage.aws.route53.listHostedZones().hostedZones()).isEmpty();
    assertThat(buckets()).containsExactly(bucket);
    assertThat(stage.aws.ec2.describeVolumes().volumes())
        .hasSize(3)
        .allSatisfy(
            volume -> assertThat(result.message()).contains(volume.volumeId() + ", 50 GiB"));
    assertThat(result.message())
        .contains(
            "cost money", "--region us-east-1", "RestoreFrom=s3://%s/maindb".formatted(bucket));
    assertThat(stage.delete(NAME, false)).as("a second run").isEqualTo(result);

    assertThat(stage.delete(NAME, true).stays()).isEmpty();
    assertThat(buckets()).isEmpty();
    assertThat(stage.aws.ec2.describeVolumes().volumes()).isEmpty();
    assertThat(stage.aws.sns.listTopics().topics()).isEmpty();
    assertThat(
            stage
                .aws
                .ssm
                .getParameters(request -> request.names("/ec2cluster/maindb/password"))
                .parameters())
        .isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void oneLastBackupIsTakenWhileTheNodesRun(StackEngine engine) {
    var _ = stage.plan(NAME, engine).run().get();
    stage.happened.clear();
    stage.account.deny("DeleteStack");

    assertThatThrownBy(() -> stage.delete(NAME, false)).hasMessageContaining("AccessDenied");
    stage.account.allow("DeleteStack");
    stage.delete(NAME, false);

    assertThat(stage.happened).containsExactly("backup of %s with 3 nodes".formatted(engine.id()));
  }

  @Test
  void withoutALastBackupNothingIsDeletedUnlessItIsSkipped() {
    stage.create();
    stage.backupFails = true;

    assertRefused(() -> stage.delete(NAME, false), "did not take the request", "--skip-backup");
    assertThat(stage.nodes).hasSize(3);

    var _ = stage.commands().delete(NAME, false, true).run().get();
    assertThat(stage.nodes).isEmpty();
  }

  @Test
  void deletionWithTheDataNeedsALastBackupOnlyIfTheBucketStays() {
    stage.create();
    String bucket = stage.stack().output("BackupBucket");
    stage.aws.s3.putObject(
        request -> request.bucket(bucket).key("other"), RequestBody.fromString(""));
    stage.backupFails = true;

    assertRefused(() -> stage.delete(NAME, true), "lost for good");

    stage.aws.s3.deleteObject(request -> request.bucket(bucket).key("other"));
    stage.delete(NAME, true);
    assertThat(buckets()).isEmpty();
  }

  @Test
  void nameCanBeUsedAgainAlsoAfterADeletionThatBrokeOff() {
    stage.create();
    stage.account.deny("DeleteStack");
    assertThatThrownBy(() -> stage.delete(NAME, false))
        .hasMessageContaining("cloudformation:DeleteStack: AccessDenied");
    assertRefused(stage::plan, "has lost its Auto Scaling group");
    stage.account.allow("DeleteStack");
    stage.delete(NAME, false);

    assertThat(stage.create().message()).contains("is ready");
    assertThat(stage.folder.resolve("maindb.yaml"))
        .content()
        .contains(stage.stack().output("Table"));
  }

  @Test
  void whatAnotherStackUsesStays() {
    stage.create();
    String zone = stage.stack().parameter("HostedZoneId");
    String bucket = stage.stack().output("BackupBucket");
    backUp(bucket);
    var _ =
        stage
            .plan(
                "second",
                StackEngine.POSTGRES,
                "ClusterName=maindb",
                "RestoreFrom=s3://%s/maindb".formatted(bucket))
            .run()
            .get();
    List<String> names = stage.names(zone);

    assertThat(stage.delete("second", true).message()).contains("may lead to another cluster");
    assertThat(stage.names(zone)).isEqualTo(names).hasSize(3);
    assertThat(stage.nodes).hasSize(3);

    var _ =
        stage
            .plan("copy", StackEngine.POSTGRES, "RestoreFrom=s3://%s/maindb".formatted(bucket))
            .run()
            .get();
    stage.delete(NAME, true);
    assertThat(buckets()).contains(bucket, ProgramUpload.bucketOf(stage.aws));
    assertThat(stage.names(zone)).hasSize(3).allMatch(name -> name.contains(".copy."));
  }

  @Test
  void forwardsAndOtherPeoplesRecordsStay() {
    String zone = stage.zone("example.com", Optional.of(stage.vpc()));
    stage.create("HostedZoneId=" + zone);
    stage.putRecord(zone, "replica.maindb.example.com", RRType.CNAME, "replica.newdb.example.com");
    stage.putRecord(zone, "*.before-i-0abc.probe.maindb.example.com", RRType.A, "10.0.0.2");
    stage.putRecord(zone, "grafana.maindb.example.com", RRType.A, "10.0.0.1");

    stage.delete(NAME, true);

    assertThat(stage.names(zone))
        .containsExactlyInAnyOrder("replica.maindb.example.com", "grafana.maindb.example.com");
  }

  @Test
  void protectedStackKeepsItsNodes() {
    stage.create();
    stage.stack().protectedFromDeletion = true;

    assertRefused(() -> stage.delete(NAME, false), "update-termination-protection");
  }

  @Test
  void backupsBesideTheProgramStayAndAreNamed() {
    String bucket = ProgramUpload.bucketOf(stage.aws);
    stage.aws.s3.createBucket(request -> request.bucket(bucket));
    stage.create("BackupBucket=" + bucket);
    backUp(bucket);

    String message = stage.delete(NAME, false).message();

    assertThat(keys(bucket)).containsExactly("maindb/backup.info");
    assertThat(message).contains("s3://%s/maindb".formatted(bucket));
  }

  @Test
  void bucketStaysWithTheBackupsOfAClusterThatNoStackNames() {
    stage.create();
    String bucket = stage.stack().output("BackupBucket");
    backUp(bucket);
    stage.aws.s3.putObject(
        request -> request.bucket(bucket).key("newdb/backup.info"), RequestBody.fromString("new"));

    String message = stage.delete(NAME, true).message();

    assertThat(keys(bucket)).contains("newdb/backup.info");
    assertThat(message).contains("s3://%s/maindb".formatted(bucket));
  }

  @Test
  void zoneOfACreationThatEndedEarlyGoesButNotOneMadeByHand() {
    String other =
        stage.aws.ec2.createVpc(request -> request.cidrBlock("10.0.0.0/16")).vpc().vpcId();
    String byHand = stage.zone(Zones.OWN, Optional.of(other));
    stage.account.deny("CreateStack");
    assertThatThrownBy(stage::create).hasMessageContaining("cloudformation:CreateStack");

    stage.delete(NAME, false);

    assertThat(stage.aws.route53.listHostedZones().hostedZones())
        .singleElement()
        .satisfies(zone -> assertThat(zone.id()).endsWith(byHand));
  }

  @Test
  void groupThatAppearsJustBeforeTheDeletionDoesNotHoldIt() {
    stage.create();
    Optional<GroupStandIn> group = stage.stack().group;
    stage.stack().group = Optional.empty();
    stage.onProgress =
        line -> {
          if (line.equals("deleting the stack")) {
            stage.stack().group = group;
          }
        };

    stage.delete(NAME, false);

    assertThat(stage.nodes).isEmpty();
  }

  private List<String> keys(String bucket) {
    return stage.aws.s3.listObjectsV2(request -> request.bucket(bucket)).contents().stream()
        .map(object -> object.key())
        .toList();
  }
}
