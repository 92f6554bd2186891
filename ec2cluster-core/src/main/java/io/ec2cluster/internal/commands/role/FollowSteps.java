package io.ec2cluster.internal.commands.role;

import io.ec2cluster.RefusedException;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.internal.plan.NestedStepContext;
import io.ec2cluster.internal.primary.election.Leader;
import io.ec2cluster.internal.primary.steps.EnginePresence;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.primary.steps.ServerStatus;
import io.ec2cluster.internal.primary.steps.StoredRoleState;
import io.ec2cluster.internal.store.Members;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Assignment;
import io.ec2cluster.spi.Check;
import io.ec2cluster.spi.DivergedException;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Standing;
import io.ec2cluster.spi.Step;
import java.util.List;

/** The steps that make a running replica follow the primary. They do nothing if it already does. */
final class FollowSteps {
  private final OperationContext context;
  private final EngineNode node;

  FollowSteps(OperationContext context, EngineNode node) {
    this.context = context;
    this.node = node;
  }

  /**
   * Adds them to a plan.
   *
   * @param record names the published primary
   * @param unfit false if the replica is known to be fit for readers, so that its primary lives
   * @return false if there is no primary to follow yet
   */
  boolean addTo(Plan.Builder plan, RoleRecord record, boolean unfit) {
    Assignment assignment = RoleSteps.following(context.names(), Leader.of(record));
    context.reportRole(Role.REPLICA, record.epoch());
    if (unfit && isOwnerDown(record)) {
      // Waiting for a dead primary would hold this node's lock, and a promotion needs it.
      plan.step(
          noteStep(
              record.owner()
                  + ", the primary, does not answer: this replica waits for it, or for a "
                  + "new primary"));
      plan.steps(node.prepareForReturn());
      return false;
    }
    EnginePresence presence = new EnginePresence(context, node);
    List<Step> following = presence.announced(RoleSteps.follow(context, node, () -> assignment));
    boolean automatic = context.settings().failover() == FailoverPolicy.AUTOMATIC;
    plan.steps(automatic ? following.stream().map(this::stoppingIfAhead).toList() : following);
    presence.reportAtEndOf(plan);
    return true;
  }

  /** A primary that has crashed before it was published may also wait for this replica. */
  List<Step> prepareForReturnOf(RoleRecord claim) {
    List<Step> steps = node.prepareForReturn();
    return !steps.isEmpty() && isOwnerDown(claim) && ServerStatus.runsAsReplica(node)
        ? steps
        : List.of();
  }

  private boolean isOwnerDown(RoleRecord record) {
    return node.standingOf(Members.of(record.owner())).answer() == Standing.Answer.NO;
  }

  /** A replica that had more than the new primary is brought back like the old one. */
  private Step stoppingIfAhead(Step following) {
    return following.withAction(step -> {
      try {
        following.action().run(step);
      } catch (DivergedException ahead) {
        new StoredRoleState(context).recordDemotion(String.valueOf(ahead.getMessage()), step);
        NestedStepContext.run(node.stop(), step);
        throw new RefusedException(
            "this replica has data that the new primary lacks: it was stopped, and the agent"
                + " lets it rejoin",
            ahead);
      }
    });
  }

  /** A step that only notes a finding. */
  static Step noteStep(String finding) {
    return Step.named("look at this node")
        .description(finding)
        .check(step -> {
          step.note(finding);
          return Check.State.DONE;
        })
        .action(step -> step.note(finding));
  }
}
