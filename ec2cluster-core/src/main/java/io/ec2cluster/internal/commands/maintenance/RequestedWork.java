package io.ec2cluster.internal.commands.maintenance;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Outcome;
import io.ec2cluster.RefusedException;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.ClusterSettings.FailoverPolicy;
import io.ec2cluster.internal.health.members.MemberFacts;
import io.ec2cluster.internal.health.members.WorkRequest;
import io.ec2cluster.internal.os.host.OtherNode;
import io.ec2cluster.internal.os.process.ExitText;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.primary.failover.AgentClient;
import io.ec2cluster.internal.primary.steps.Membership;
import io.ec2cluster.internal.primary.steps.RoleSteps;
import io.ec2cluster.internal.primary.steps.ServerStatus;
import io.ec2cluster.internal.primary.steps.StoredRoleState;
import io.ec2cluster.internal.primary.transfer.DelegatedHandover;
import io.ec2cluster.internal.primary.transfer.RemotePrimary;
import io.ec2cluster.internal.primary.transfer.UnfinishedHandover;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.HandoverOptions;
import io.ec2cluster.spi.Command;
import io.ec2cluster.spi.CommandResult;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Maintenance;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.RoleEngine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Both ends of a request for planned work: the plan that gives it, and the one that does it. */
public final class RequestedWork {
  private RequestedWork() {}

  /**
   * The plan that asks the primary to hand over. Empty where {@code handover} has another way: on
   * the primary, with {@code remote} and no agent here, or if there is a handover to finish on this
   * node.
   */
  public static Optional<Plan> handover(
      OperationContext context, RoleEngine engine, HandoverOptions options) {
    if (context.settings().failover() != FailoverPolicy.AUTOMATIC || options.candidateWaits()) {
      return Optional.empty();
    }
    boolean remote =
        Membership.instanceId(context).isPresent() && OtherNode.isReachable(context.settings());
    if (remote && !AgentClient.watches(context, engine.id())) {
      return Optional.empty();
    }
    // Spares the primary a request to the zone.
    if (Membership.instanceId(context).isPresent()
        && new StoredRoleState(context).epoch().isPresent()
        && !ServerStatus.runsAsReplica(engine.node(context))) {
      return Optional.empty();
    }
    RoleView view = RoleSteps.roleStore(context).view();
    Optional<String> self = Membership.self(context, engine, () -> view);
    if (self.isEmpty()) {
      return Optional.of(asking(context, engine, NodeRestart.published(view), options));
    }
    if (view.record().isEmpty()) {
      return Optional.empty();
    }
    RoleRecord found = view.record().get();
    boolean asks =
        RolePhase.isPublished(found)
            && !found.isOwnedBy(self.get())
            && !options
                .to()
                .map(found::isOwnedBy)
                .orElseGet(() -> UnfinishedHandover.of(context).ledTo(found))
            && ServerStatus.runsAsReplica(engine.node(context));
    if (!asks) {
      return Optional.empty();
    }
    HandoverOptions addressed = options.withSuccessor(options.to().or(() -> self));
    if (!remote) {
      return Optional.of(asking(context, engine, found, addressed));
    }
    new HandoverByRequest(context, engine, found, addressed).checkLosses(addressed);
    // If this node is the candidate, its agent takes the role, and needs the node's lock to do so.
    return Optional.of(
        DelegatedHandover.unchecked(new RemotePrimary(context, engine.id(), found), addressed));
  }

  private static Plan asking(
      OperationContext context, RoleEngine engine, RoleRecord record, HandoverOptions options) {
    if (!options.deadline().equals(HandoverOptions.plain().deadline())) {
      throw new UsageException(
          "--deadline: a request to the primary's agent has none; leave it out, or run this on "
              + record.owner());
    }
    return DelegatedHandover.through(
        new HandoverByRequest(context, engine, record, options), options);
  }

  /**
   * The plan by which an agent carries a request out.
   *
   * @param handover makes the plan of this primary's handover
   */
  public static Plan of(
      OperationContext context,
      RoleEngine engine,
      WorkRequest request,
      Function<HandoverOptions, Plan> handover)
      throws InterruptedException {
    if (request.kind() == WorkRequest.Kind.UPGRADE) {
      // The way back is also taken while no primary is published.
      return MajorVersions.of(engine)
          .orElseThrow()
          .requested(context, request.argument().orElse(""));
    }
    RoleRecord record = NodeRestart.published(context);
    boolean primary = record.isOwnedBy(request.member());
    if (record.epoch() != request.epoch()
        || (request.kind() == WorkRequest.Kind.HANDOVER && !primary)) {
      throw new RefusedException(
          "the primary is now "
              + record.owner()
              + ": see 'ec2cluster status', then run this again");
    }
    return switch (request.kind()) {
      case CHECK -> {
        NodeRestart restart = new NodeRestart(context, engine);
        requireFile(context, engine);
        restart.check();
        yield report(context, engine.node(context), primary);
      }
      case REPORT -> report(context, engine.node(context), primary);
      case RELOAD, CONFIGURE -> {
        NodeRestart restart = new NodeRestart(context, engine);
        restart.check();
        yield restart.reloading().build();
      }
      case RESTART, RESTART_PENDING -> {
        if (ServerStatus.hold(engine.node(context)).equals(Optional.of(Maintenance.Hold.PAUSED))) {
          throw new RefusedException(RollingRestart.staysPaused(request.member()));
        }
        yield new NodeRestart(context, engine)
            .restart(request.kind() == WorkRequest.Kind.RESTART_PENDING, request.acceptsLoss());
      }
      case UPGRADE, BACKUP -> throw new IllegalStateException("planned elsewhere");
      case HANDOVER ->
          handover.apply(
              new HandoverOptions(
                  request.argument(),
                  HandoverOptions.plain().deadline(),
                  false,
                  request.acceptsLoss()));
    };
  }

  private static Plan report(OperationContext context, EngineNode node, boolean primary)
      throws InterruptedException {
    Optional<String> unfit = primary ? Optional.empty() : ServerStatus.unfitUnlessHeld(node);
    if (unfit.isPresent()) {
      throw new DeadlineException("the replica is not healthy: " + unfit.get());
    }
    String facts = MemberFacts.publish(context, node).text();
    context.conclude(() -> Optional.of(facts));
    return Plan.empty();
  }

  /** An agent keeps its settings while its file is wrong, so another process has to read that. */
  private static void requireFile(OperationContext context, RoleEngine engine)
      throws InterruptedException {
    if (context.program().isEmpty()) {
      return;
    }
    List<String> words = new ArrayList<>(context.program());
    words.addAll(List.of(engine.id(), "reload", "--dry-run"));
    CommandResult result = context.commands().run(Command.of(words));
    if (result.exitCode() == Outcome.BAD_USAGE.exitCode()) {
      throw new UsageException(result.lastWords(6));
    }
    if (!result.succeeded() && engine.node(context).maintenance().isPresent()) {
      throw new EnvironmentException("'ec2cluster reload --dry-run' " + ExitText.of(result, 6));
    }
  }
}
