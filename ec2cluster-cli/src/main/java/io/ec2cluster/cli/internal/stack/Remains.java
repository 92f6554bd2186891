package io.ec2cluster.cli.internal.stack;

import io.ec2cluster.EnvironmentException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ec2.model.Volume;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;

/** What outlives the stacks of a name. What another stack's parameters name is that one's. */
final class Remains {
  /** Something that stays, and how to delete it. */
  record Item(String description, Runnable deletion) {}

  private final Stacks stacks;
  private final AwsAccount aws;
  private final String name;
  private final List<DeployedStack> history;
  private final List<String> othersValues;

  Remains(Stacks stacks, String name, List<DeployedStack> history) {
    this.stacks = stacks;
    this.name = name;
    this.history = history;
    aws = stacks.aws();
    othersValues =
        stacks.all().stream()
            .filter(stack -> !stack.name().equals(name))
            .flatMap(stack -> stack.parameters().values().values().stream())
            .toList();
  }

  /** Whether another stack names it, or something in S3 below it. */
  private boolean isUsedByOthers(String id) {
    return othersValues.stream()
        .anyMatch(value -> value.equals(id) || value.startsWith("s3://" + id + "/"));
  }

  /** What holds data, and costs money. */
  List<Item> data() {
    List<Item> items = new ArrayList<>();
    for (Volume volume :
        aws.list(
            "ec2:DescribeVolumes",
            () ->
                aws.ec2
                    .describeVolumesPaginator(
                        request -> request.filters(VpcNetwork.filter("tag:ec2cluster:group", name)))
                    .volumes())) {
      if (volume.stateAsString().equals("available") || isDataOfNode(volume)) {
        items.add(
            new Item(
                "the volume %s, %d GiB".formatted(volume.volumeId(), volume.size()),
                () ->
                    aws.find(
                        "ec2:DeleteVolume",
                        () -> aws.ec2.deleteVolume(request -> request.volumeId(volume.volumeId())),
                        "InvalidVolume.NotFound")));
      }
    }
    for (DeployedStack stack : history) {
      findOwnBucket(stack)
          .ifPresent(bucket ->
              items.add(
                  new Item(
                      "the bucket %s, with the backups".formatted(bucket),
                      () -> deleteBucket(bucket, ""))));
      // Other regions may use the table too.
      if (stack.engine() == StackEngine.ETCD
          && stack.parameters().find("ActiveRegions").isEmpty()) {
        made(stack, "Table")
            .filter(this::isTable)
            .ifPresent(table ->
                items.add(
                    new Item(
                        "the DynamoDB table " + table,
                        () ->
                            aws.find(
                                "dynamodb:DeleteTable",
                                () -> aws.dynamoDb.deleteTable(request -> request.tableName(table)),
                                "ResourceNotFoundException"))));
      }
    }
    String logs = SetUpLog.groupOf(name);
    if (aws
        .call(
            "logs:DescribeLogGroups",
            () -> aws.logs.describeLogGroups(request -> request.logGroupNamePrefix(logs)))
        .logGroups()
        .stream()
        .anyMatch(group -> group.logGroupName().equals(logs))) {
      items.add(
          new Item(
              "the log group " + logs,
              () ->
                  aws.find(
                      "logs:DeleteLogGroup",
                      () -> aws.logs.deleteLogGroup(request -> request.logGroupName(logs)),
                      "ResourceNotFoundException")));
    }
    return items;
  }

  /** The bucket of a stack's backups, if that is among the {@link #data}. */
  Optional<String> findOwnBucket(DeployedStack stack) {
    return made(stack, stack.engine().bucketResource()).filter(this::holdsOnlyOurs);
  }

  private static boolean isDataOfNode(Volume volume) {
    return volume.attachments().stream().anyMatch(link -> link.device().equals("/dev/sdf"));
  }

  private Optional<String> made(DeployedStack stack, String resource) {
    return stacks.findResource(stack, resource).filter(id -> !isUsedByOthers(id));
  }

  /** Empty if the account has no such bucket. */
  private Optional<ListObjectsV2Response> list(String bucket, String prefix) {
    return aws.find(
        "s3:ListBucket",
        () ->
            aws.s3.listObjectsV2(request ->
                request.bucket(bucket).expectedBucketOwner(aws.id).prefix(prefix).delimiter("/")),
        "NoSuchBucket");
  }

  /** A deleted stack of another name, or Terraform's module, may have put its backups there too. */
  private boolean holdsOnlyOurs(String bucket) {
    List<String> ours =
        Stream.concat(Stream.of("_config"), history.stream().map(DeployedStack::backupFolder))
            .map(folder -> folder + "/")
            .toList();
    return list(bucket, "")
        .filter(top ->
            top.contents().isEmpty()
                && top.commonPrefixes().stream()
                    .allMatch(
                        found -> ours.stream().anyMatch(own -> own.startsWith(found.prefix()))))
        .isPresent();
  }

  private boolean hasFiles(String bucket, String folder) {
    return list(bucket, folder + "/")
        .filter(found -> !found.contents().isEmpty() || !found.commonPrefixes().isEmpty())
        .isPresent();
  }

  /** The URL of a stack's backups, if they are left, in whoever's bucket. */
  Optional<String> findBackups(DeployedStack stack) {
    return stack
        .parameters()
        .find(stack.engine().bucketParameter())
        .or(() -> stacks.findResource(stack, stack.engine().bucketResource()))
        .filter(bucket -> {
          try {
            return hasFiles(bucket, stack.backupFolder());
          } catch (EnvironmentException ofAnotherAccount) {
            return true;
          }
        })
        .map(bucket -> "s3://" + bucket + "/" + stack.backupFolder());
  }

  private boolean isTable(String table) {
    return aws.find(
            "dynamodb:DescribeTable",
            () -> aws.dynamoDb.describeTable(request -> request.tableName(table)),
            "ResourceNotFoundException")
        .filter(found -> !found.table().tableStatusAsString().equals("DELETING"))
        .isPresent();
  }

  /** A creation that ended before the stack was begun has left at least that. */
  boolean hasProgram() {
    return hasFiles(ProgramUpload.bucketOf(aws), ProgramUpload.folderOf(name));
  }

  /** Deletes the program, and our zones in which no cluster has names. */
  void deleteUnneeded() {
    Zones zones = new Zones(aws);
    zones.made().stream().filter(id -> !isUsedByOthers(id)).forEach(zones::deleteIfEmpty);
    // Last, because it may be all by which a second run knows the name.
    String bucket = ProgramUpload.bucketOf(aws);
    String folder = ProgramUpload.folderOf(name);
    if (!isUsedByOthers(bucket + "/" + folder) && list(bucket, folder).isPresent()) {
      deleteBucket(bucket, folder + "/");
    }
  }

  /** Deletes what costs nothing, and what a new stack of this name would use again. */
  void deletePasswordAndTopic() {
    String password = StackCreation.passwordOf(name);
    if (!isUsedByOthers(password)) {
      aws.find(
          "ssm:DeleteParameter",
          () -> aws.ssm.deleteParameter(request -> request.name(password)),
          "ParameterNotFound");
    }
    String topic = aws.arn("sns", StackCreation.topicOf(name));
    if (!isUsedByOthers(topic)) {
      aws.find(
          "sns:DeleteTopic",
          () -> aws.sns.deleteTopic(request -> request.topicArn(topic)),
          "NotFound");
    }
  }

  /** Deletes all versions below a prefix, and the bucket if it is empty then. */
  private void deleteBucket(String bucket, String prefix) {
    while (true) {
      var page =
          aws.call(
              "s3:ListBucketVersions",
              () ->
                  aws.s3.listObjectVersions(request ->
                      request.bucket(bucket).expectedBucketOwner(aws.id).prefix(prefix)));
      List<ObjectIdentifier> versions =
          Stream.concat(
                  page.versions().stream()
                      .map(version -> version(version.key(), version.versionId())),
                  page.deleteMarkers().stream()
                      .map(marker -> version(marker.key(), marker.versionId())))
              .toList();
      if (versions.isEmpty()) {
        break;
      }
      aws
          .call(
              "s3:DeleteObjectVersion",
              () ->
                  aws.s3.deleteObjects(request ->
                      request.bucket(bucket).delete(batch -> batch.objects(versions).quiet(true))))
          .errors()
          .stream()
          .findFirst()
          .ifPresent(error -> {
            throw new EnvironmentException(
                "cannot delete s3://%s/%s: %s".formatted(bucket, error.key(), error.message()));
          });
    }
    aws.find(
        "s3:DeleteBucket",
        () -> aws.s3.deleteBucket(request -> request.bucket(bucket)),
        "BucketNotEmpty",
        "NoSuchBucket");
  }

  private static ObjectIdentifier version(String key, String id) {
    return ObjectIdentifier.builder().key(key).versionId(id).build();
  }
}
