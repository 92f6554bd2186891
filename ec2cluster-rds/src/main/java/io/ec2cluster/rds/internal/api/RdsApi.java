package io.ec2cluster.rds.internal.api;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.aws.AwsCall;
import io.ec2cluster.aws.AwsRetry;
import io.ec2cluster.internal.cloud.aws.AwsService;
import io.ec2cluster.rds.internal.settings.MasterSettings;
import io.ec2cluster.rds.internal.settings.ReplicaSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.rds.RdsClient;
import software.amazon.awssdk.services.rds.model.DescribeDbInstancesResponse;
import software.amazon.awssdk.services.rds.model.Event;
import software.amazon.awssdk.services.rds.model.Filter;
import software.amazon.awssdk.services.rds.model.RdsException;
import software.amazon.awssdk.services.rds.model.SourceType;

/**
 * The calls of RDS. A temporary failure is repeated, up to {@code aws.retry-deadline}. Only RDS's
 * own answer counts as "not found". Safe for use by several threads.
 */
public final class RdsApi {
  private static final String DELETE = "rds:DeleteDBInstance";
  private static final Duration EVENT_WINDOW = Duration.ofHours(1);

  /** The largest page (API reference, DescribeDBInstances). */
  private static final int PAGE = 100;

  private final AwsService<RdsClient> aws;

  RdsApi(Supplier<RdsClient> client, AwsRetry retry) {
    this.aws = new AwsService<>(client, retry);
  }

  /** The same with a shorter limit for repeating a request. */
  public RdsApi retryingAtMost(Duration limit) {
    return new RdsApi(aws.client(), aws.retry().atMost(limit));
  }

  /**
   * The instances with these ids, without those that RDS does not know. This uses a filter, because
   * a request by id takes only one. There must be at least one id, because none would mean the
   * whole account.
   *
   * <p>According to the API reference, only a request by id is answered with "not found". If a
   * filter is answered like this all the same, the instances are requested one by one.
   */
  public List<DbInstance> describe(Collection<String> ids) {
    if (ids.isEmpty()) {
      throw new IllegalArgumentException("no ids: that would describe the whole account");
    }
    Filter byId = Filter.builder().name("db-instance-id").values(List.copyOf(ids)).build();
    AwsCall call = AwsCall.reading("describe the cluster's instances", "rds:DescribeDBInstances");
    List<Optional<DescribeDbInstancesResponse>> pages =
        AwsService.pages(
                marker ->
                    aws.unless(
                        RdsApi::isNotFound,
                        call,
                        rds ->
                            rds.describeDBInstances(
                                r -> r.filters(byId).maxRecords(PAGE).marker(marker))),
                page -> page.map(DescribeDbInstancesResponse::marker).orElse(""))
            .toList();
    return pages.contains(Optional.empty())
        ? ids.stream().map(this::find).flatMap(Optional::stream).toList()
        : pages.stream().flatMap(page -> instances(page.orElseThrow())).toList();
  }

  private static Stream<DbInstance> instances(DescribeDbInstancesResponse page) {
    return page.dbInstances().stream().map(DescriptionParser::instance);
  }

  private static boolean isNotFound(AwsServiceException refused) {
    return refused instanceof RdsException own
        && RequestOutcome.of(own) == RequestOutcome.NOT_FOUND;
  }

  /** The instance with an id; empty only if RDS itself answers "not found". */
  public Optional<DbInstance> find(String id) {
    AwsCall call = AwsCall.reading("describe " + id, "rds:DescribeDBInstances");
    return aws.unless(
            RdsApi::isNotFound,
            call,
            rds -> rds.describeDBInstances(r -> r.dbInstanceIdentifier(id)))
        .flatMap(page ->
            instances(page)
                .filter(instance -> instance.id().equals(id))
                .findFirst()
                .or(() -> failInconclusive(id)));
  }

  /** The instance that the user has named. */
  public DbInstance get(String id) {
    return find(id)
        .orElseThrow(() ->
            new UsageException(
                "RDS knows no instance '%s' in this region and account. Check the id, and --region"
                    .formatted(id)));
  }

  /** An answer without the requested instance proves nothing. */
  private static Optional<DbInstance> failInconclusive(String id) {
    throw new EnvironmentException(
        "cannot describe %s: RDS answered neither with it nor with DBInstanceNotFound. Nothing was changed; try again, and check AWS_ENDPOINT_URL if it stays so"
            .formatted(id));
  }

  /**
   * Restores the master from its snapshot.
   *
   * @throws UsageException if there is no such snapshot
   */
  public RequestOutcome restore(MasterSettings master, String snapshot, Map<String, String> marks) {
    RequestOutcome answer =
        change(
            "restore %s from the snapshot %s".formatted(master.instanceId(), snapshot),
            "rds:RestoreDBInstanceFromDBSnapshot",
            rds ->
                rds.restoreDBInstanceFromDBSnapshot(
                    RdsRequests.restore(master, snapshot, allTags(master.tags(), marks))));
    if (answer == RequestOutcome.NO_SNAPSHOT) {
      throw new UsageException(
          "the snapshot '%s' of %s is not there: RDS does not know it in this region and account. Check master.snapshot. Nothing was changed"
              .formatted(snapshot, master.instanceId()));
    }
    return answer;
  }

  /**
   * Creates a replica that is reached like its source, unless it names security groups.
   *
   * @param placements the replica in several zones or classes, of which the first that RDS accepts
   *     is taken. If it accepts none, the error is that of the first
   */
  public RequestOutcome create(
      List<ReplicaSettings> placements, DbInstance source, Map<String, String> marks) {
    return change(
        "create the replica " + placements.getFirst().id(),
        "rds:CreateDBInstanceReadReplica",
        rds -> {
          List<RdsException> refusals = new ArrayList<>();
          for (ReplicaSettings replica : placements) {
            try {
              rds.createDBInstanceReadReplica(
                  RdsRequests.create(replica, source, allTags(replica.tags(), marks)));
              return;
            } catch (RdsException refused) {
              if (!RequestOutcome.dependsOnPlacement(refused)) {
                throw refused;
              }
              refusals.add(refused);
            }
          }
          throw refusals.getFirst();
        });
  }

  /** Gives an instance another class. */
  public RequestOutcome changeClass(String id, String to, ClassChangeTime when) {
    return change(
        "change the class of " + id,
        "rds:ModifyDBInstance",
        rds ->
            rds.modifyDBInstance(request ->
                request
                    .dbInstanceIdentifier(id)
                    .dbInstanceClass(to)
                    .applyImmediately(when == ClassChangeTime.IMMEDIATELY)));
  }

  /** Deletes a replica. It asks for no final snapshot, because RDS makes none of a replica. */
  public RequestOutcome delete(String id) {
    return change(
        "delete " + id,
        DELETE,
        rds ->
            rds.deleteDBInstance(
                request -> request.dbInstanceIdentifier(id).skipFinalSnapshot(true)));
  }

  /** Makes a replica an instance of its own. This cannot be undone. */
  public RequestOutcome promote(String id) {
    return change(
        "promote " + id,
        "rds:PromoteReadReplica",
        rds -> rds.promoteReadReplica(request -> request.dbInstanceIdentifier(id)));
  }

  /** Sets tags on an instance, and replaces those of the same names. */
  public void tag(DbInstance instance, Map<String, String> tags) {
    aws.run(
        AwsCall.changing("tag " + instance.id(), "rds:AddTagsToResource"),
        rds ->
            rds.addTagsToResource(
                request -> request.resourceName(instance.arn()).tags(RdsRequests.tags(tags))));
  }

  /** Removes a tag of an instance. */
  public void untag(DbInstance instance, String name) {
    aws.run(
        AwsCall.changing("remove a tag of " + instance.id(), "rds:RemoveTagsFromResource"),
        rds ->
            rds.removeTagsFromResource(
                request -> request.resourceName(instance.arn()).tagKeys(name)));
  }

  /** RDS's events about an instance in the last hour, the oldest first. */
  public List<String> events(String id) {
    return aws.run(
        AwsCall.reading("read the events of " + id, "rds:DescribeEvents"),
        rds ->
            rds
                .describeEvents(request ->
                    request
                        .sourceIdentifier(id)
                        .sourceType(SourceType.DB_INSTANCE)
                        .duration(Math.toIntExact(EVENT_WINDOW.toMinutes())))
                .events()
                .stream()
                .map(RdsApi::describeEvent)
                .toList());
  }

  private static String describeEvent(Event event) {
    return event.date() + " " + event.message();
  }

  private RequestOutcome change(String what, String action, Consumer<RdsClient> request) {
    return aws.run(
        AwsCall.changing(what, action),
        rds -> {
          try {
            request.accept(rds);
            return RequestOutcome.ACCEPTED;
          } catch (RdsException refused) {
            RequestOutcome answer = RequestOutcome.of(refused);
            if (answer == RequestOutcome.NOT_OFFERED && !action.equals(DELETE)) {
              throw notOffered(what, refused);
            }
            if (answer == RequestOutcome.FAILED || answer == RequestOutcome.NOT_OFFERED) {
              throw refused;
            }
            return answer;
          }
        });
  }

  /** The error codes are from the API reference's list of common errors. */
  private static UsageException notOffered(String what, RdsException refused) {
    return new UsageException(
        "cannot %s: RDS refuses what it is asked for (%s: %s). Check the class, the zone and the other keys of that instance; 'aws rds describe-orderable-db-instance-options --engine ENGINE' lists what it offers. Nothing was changed by this request"
            .formatted(
                what,
                refused.awsErrorDetails().errorCode(),
                refused.awsErrorDetails().errorMessage()),
        refused);
  }

  private static Map<String, String> allTags(
      Map<String, String> configured, Map<String, String> marks) {
    Map<String, String> all = new HashMap<>(configured);
    all.putAll(marks);
    return all;
  }
}
