package io.ec2cluster.internal.commands.role;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.dns.RecordSet;
import io.ec2cluster.internal.os.text.Nonces;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.store.RoleStorage;
import io.ec2cluster.internal.store.RoleStoreMove;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.spi.Check;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.util.List;
import java.util.function.Supplier;

/**
 * Starts a new cluster with automatic failover in format 2. That happens before the first
 * publication: nobody else writes the record yet, and a run that is killed is repeated up to there.
 */
public final class InitialMoveToTable {
  private final OperationContext context;

  public InitialMoveToTable(OperationContext context) {
    this.context = context;
  }

  /** For {@code init}, which knows only after its claim whether it founds the cluster. */
  List<Step> steps(RoleView found, Supplier<RoleRecord> claim) {
    return found.record().map(InitialMoveToTable::isNew).orElse(true)
        ? steps(step -> isNew(claim.get()) ? Check.State.DECIDED_BY_ACT : Check.State.DONE)
        : List.of();
  }

  /** For a plan that has written the cluster's first record. */
  public List<Step> steps() {
    return steps(step -> Check.State.DECIDED_BY_ACT);
  }

  private List<Step> steps(Check check) {
    return context.settings().failover() == FailoverPolicy.AUTOMATIC
        ? List.of(
            Step.named("move the role to the table")
                .description(
                    "Keep the role record in the DynamoDB table, so that no failover waits for Route 53")
                .check(check)
                .action(this::move))
        : List.of();
  }

  private static boolean isNew(RoleRecord record) {
    return !record.everPublished() && record.previous().isEmpty();
  }

  private void move(StepContext step) {
    RoleStorage storage = RoleStorage.of(context);
    RoleStoreMove move = storage.move();
    try {
      RecordSet record =
          RoleSteps.roleStore(context)
              .view()
              .stored()
              .orElseThrow(
                  () -> new EnvironmentException("Route 53 does not show the role record yet"));
      move.beginFounding(record, firstLease().stored(storage.items().key()), context.random());
    } catch (EnvironmentException | UsageException unusable) {
      // The table may be created after the cluster.
      step.notDone(
          "the role record stays in Route 53 until 'ec2cluster lease move --to table': "
              + unusable.getMessage());
      return;
    }
    if (!move.finish()) {
      step.notDone("the role record has changed meanwhile, and stays in Route 53");
    }
  }

  /** It names no candidates, and no record has its token. */
  private Heartbeat firstLease() {
    return Heartbeat.none()
        .granted(
            context.cloud().metadata().instanceId(),
            context.settings().failoverAfter(),
            context.time().now(),
            Nonces.fresh(context.random()));
  }
}
