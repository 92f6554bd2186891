package io.ec2cluster.internal.cloud.aws.network;

import io.ec2cluster.aws.AwsCall;
import io.ec2cluster.aws.AwsCloud;
import io.ec2cluster.internal.cloud.aws.AwsService;
import java.util.List;
import java.util.Optional;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.ReplicaDescription;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;

/**
 * Finds out whether the table can also be written in other regions. By default a condition is
 * checked against one region's copy, and the last writer wins (Developer Guide, "How DynamoDB
 * global tables work").
 */
public final class GlobalTable {
  private GlobalTable() {}

  /**
   * Empty if the table is in one region, or does not exist. Needs {@code dynamodb:DescribeTable},
   * which nodes lack.
   */
  public static Optional<String> warning(AwsCloud aws, String table) {
    List<String> others =
        replicas(aws, table).stream()
            .map(ReplicaDescription::regionName)
            .filter(region -> !region.equals(aws.clients().region()))
            .toList();
    return others.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "warning: the DynamoDB table %s is a global table, replicated to %s. By default its conditional writes hold only within one region, so nodes in two regions can both take the same role or lease. Remove the table's replicas"
                .formatted(table, String.join(", ", others)));
  }

  /** API Reference, "TableDescription". */
  private static List<ReplicaDescription> replicas(AwsCloud aws, String table) {
    DynamoDbClient client = aws.clients().regional("DynamoDB", DynamoDbClient.builder());
    AwsCall call = AwsCall.reading("look at the DynamoDB table " + table, "dynamodb:DescribeTable");
    return new AwsService<>(() -> client, aws.retry())
        .unless(
            ResourceNotFoundException.class::isInstance,
            call,
            db -> db.describeTable(request -> request.tableName(table)).table().replicas())
        .orElse(List.of());
  }
}
