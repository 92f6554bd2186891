package io.ec2cluster.internal.plan.context;

import io.ec2cluster.aws.AwsCloud;
import io.ec2cluster.config.ClusterSettings.Coordination;
import io.ec2cluster.config.ClusterSettings.CoordinationProvider;
import io.ec2cluster.config.NoSettings;
import io.ec2cluster.internal.cloud.aws.DynamoDbTable;
import io.ec2cluster.internal.cloud.aws.network.GlobalTable;
import io.ec2cluster.spi.Change;
import io.ec2cluster.spi.Operation;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Step;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The operation {@code coordination create}. */
public final class CoordinationOperations {
  /** A table is usually ready after some seconds. */
  private static final Duration DEADLINE = Duration.ofMinutes(5);

  private CoordinationOperations() {}

  /** The operations for every engine that uses coordination. */
  public static List<Operation<?>> all() {
    return List.of(
        new Change<>(
            "coordination create",
            "Create the DynamoDB table for shared records and leases",
            NoSettings.class,
            (context, options) -> create(context)));
  }

  private static Plan create(OperationContext context) {
    Coordination settings = context.settings().coordination();
    Optional<AwsCloud> aws = context.cloud().as(AwsCloud.class);
    boolean route53 = settings.provider().equals(Optional.of(CoordinationProvider.ROUTE53));
    if (aws.isEmpty() || route53) {
      context.progress().note("there is no table to be made: " + context.cloud().records().id());
      return Plan.empty();
    }
    DynamoDbTable table = DynamoDbTable.of(aws.get(), context.settings().coordination().table());
    GlobalTable.warning(aws.get(), settings.table()).ifPresent(context.progress()::note);
    return Plan.builder()
        .step(
            Step.named("make the table")
                .description(
                    "Make the %s in %s, with on-demand capacity"
                        .formatted(table.id(), aws.get().clients().region()))
                .doneIf(() -> table.isReady())
                .action(step -> table.create(DEADLINE, step.time())))
        .build();
  }
}
