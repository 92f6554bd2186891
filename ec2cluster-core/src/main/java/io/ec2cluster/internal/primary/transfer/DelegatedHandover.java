package io.ec2cluster.internal.primary.transfer;

import io.ec2cluster.RefusedException;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.internal.os.host.OtherNode;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.steps.LocalEngine;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.HandoverOptions;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import java.util.Optional;
import java.util.function.Supplier;

/** The plan of {@code handover} away from the primary, which then runs {@link HandoverPlan}. */
public final class DelegatedHandover {
  private static final String STEP = "let the primary hand over";

  private DelegatedHandover() {}

  /** The plan of a command that only calls the primary, in whichever way. */
  public static Plan through(PrimaryCall primary, HandoverOptions options) {
    primary.checkLosses(options);
    return unchecked(primary, options);
  }

  /** The same for a caller that has checked the losses in another way. */
  public static Plan unchecked(PrimaryCall primary, HandoverOptions options) {
    return Plan.builder().step(primary.handingOver(STEP, options)).build();
  }

  /**
   * The plan on a replica whose agent takes no part. If the role is to go to this node, its own
   * promotion runs at the same time as the call.
   */
  static Plan onReplica(
      LocalEngine local,
      String self,
      RoleRecord record,
      HandoverOptions given,
      Supplier<PromotePlan> promotion) {
    if (record.isOwnedBy(self)) {
      throw notPublished(record);
    }
    String to = given.to().orElse(self);
    HandoverOptions options = given.withSuccessor(Optional.of(to));
    RemotePrimary primary = remote(local.context(), local.id(), record, options);
    if (local.node().maintenance().isPresent()) {
      primary.checkLosses(options);
    }
    if (!to.equals(self)) {
      return unchecked(primary, options);
    }
    Plan.Builder plan = Plan.builder();
    primary.alongside(options).addStart(plan, STEP);
    return plan.add(promotion.get().plan()).build();
  }

  /** The plan on a machine that is no member, and so no candidate: the primary chooses one. */
  public static Plan fromOutside(
      OperationContext context, String engine, RoleView view, HandoverOptions options) {
    RoleRecord record = record(context, view);
    if (options.to().equals(Optional.of(context.cloud().metadata().instanceId()))) {
      throw new RefusedException(
          "--to names this machine, which is no member of cluster '%s': expected one of the replicas in 'ec2cluster status'"
              .formatted(context.cluster()));
    }
    return through(remote(context, engine, record, options), options);
  }

  /** The role record, without which there is no handover. */
  static RoleRecord record(OperationContext context, RoleView view) {
    return RoleSteps.required(context, view, ": nothing to hand over. Run 'ec2cluster init' first");
  }

  private static RemotePrimary remote(
      OperationContext context, String engine, RoleRecord record, HandoverOptions options) {
    if (!RolePhase.isPublished(record)) {
      throw notPublished(record);
    }
    if (OtherNode.isReachable(context.settings())) {
      return new RemotePrimary(context, engine, record);
    }
    NodeCommand command = NodeCommand.of(context, engine);
    if (options.to().isEmpty()) {
      throw new RefusedException(
          "this machine is no member, and no 'remote' in the configuration says how to run a command on the primary: run %s on %s"
              .formatted(command.shown("handover"), record.owner()));
    }
    String to = options.to().get();
    String candidate =
        context.settings().failover() == FailoverPolicy.AUTOMATIC
            ? ""
            : ", and on %s at the same time: %s"
                .formatted(to, command.shown("promote", "--await-offer", "5m"));
    throw new RefusedException(
        "the primary is %s, and no 'remote' in the configuration says how to run a command there. Run there: %s%s"
            .formatted(record.owner(), command.shown("handover", "--to", to), candidate));
  }

  private static RefusedException notPublished(RoleRecord record) {
    return new RefusedException(
        "only an established primary can hand over, and the role record names %s, %s: see 'ec2cluster status'"
            .formatted(record.owner(), record.state().label()));
  }
}
