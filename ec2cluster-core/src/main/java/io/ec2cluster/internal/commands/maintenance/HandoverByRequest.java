package io.ec2cluster.internal.commands.maintenance;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.internal.health.members.MemberFacts;
import io.ec2cluster.internal.health.members.WorkRequest;
import io.ec2cluster.internal.health.members.WorkRequests;
import io.ec2cluster.internal.os.threads.Interruptible;
import io.ec2cluster.internal.plan.context.RunTrace;
import io.ec2cluster.internal.primary.steps.PlannedLossGuard;
import io.ec2cluster.internal.primary.transfer.PrimaryCall;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.role.HandoverOptions;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.RoleEngine;
import io.ec2cluster.spi.Step;
import java.util.Optional;

/** Asks the primary's agent to hand over, by a request in the cluster's table. */
final class HandoverByRequest implements PrimaryCall {
  private final OperationContext context;
  private final RoleEngine engine;
  private final RoleRecord record;
  private final Member primary;
  private final WorkRequests requests;

  HandoverByRequest(
      OperationContext context, RoleEngine engine, RoleRecord record, HandoverOptions options) {
    this.context = context;
    this.engine = engine;
    this.record = record;
    RunTrace.of(context).handsOver(record);
    this.primary = Members.of(record.owner());
    this.requests = new WorkRequests(context, context.cloud().records(), options.acceptDataLoss());
  }

  @Override
  public void checkLosses(HandoverOptions options) {
    if (isDone(options)) {
      return;
    }
    Optional<MemberFacts> report = Optional.empty();
    try {
      report =
          Optional.of(
              Interruptible.ask(() -> requests.report(engine.id(), primary, record.epoch())));
    } catch (DeadlineException | EnvironmentException | RefusedException | UsageException unasked) {
      context.progress().note(PlannedLossGuard.unasked(primary, unasked));
    }
    new PlannedLossGuard(context, options.acceptDataLoss())
        .check(
            new SlotsLostByHandover(context, engine, primary)
                .lossesOfHandover(report, options.to()));
  }

  @Override
  public Step handingOver(String name, HandoverOptions options) {
    context.conclude(() ->
        Optional.of(
            NodeRestart.published(context).owner() + " is the primary of " + context.cluster()));
    return Step.named(name)
        .description(
            "Ask the agent of %s to hand over to %s"
                .formatted(record.owner(), options.to().orElse("the most advanced replica")))
        .doneIf(() -> isDone(options))
        .action(step -> {
          WorkRequest answer =
              requests.ask(
                  engine.id(),
                  WorkRequest.Kind.HANDOVER,
                  primary,
                  record.epoch(),
                  options.to(),
                  step);
          WorkRequests.require(answer);
          answer.left().forEach(step::notDone);
        });
  }

  private boolean isDone(HandoverOptions options) {
    return options.to().filter(record::isOwnedBy).isPresent();
  }
}
