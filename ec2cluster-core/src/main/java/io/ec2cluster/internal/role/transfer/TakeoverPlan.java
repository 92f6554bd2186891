package io.ec2cluster.internal.role.transfer;

import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.failover.WriteLeaseFile;
import io.ec2cluster.internal.role.candidates.MinimumPosition;
import io.ec2cluster.internal.role.steps.LocalEngine;
import io.ec2cluster.internal.role.steps.PoolMembers;
import io.ec2cluster.role.Candidate;
import io.ec2cluster.role.PromotionVerdict;
import io.ec2cluster.role.Role;
import io.ec2cluster.role.RoleChange;
import io.ec2cluster.role.RoleRecord;
import io.ec2cluster.role.RoleTransfer;
import io.ec2cluster.role.RoleView;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Position;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.Standing;
import io.ec2cluster.spi.Step;
import java.util.Optional;
import java.util.Set;

/**
 * The agent's promotion, in a takeover or a handover. The role is already taken, so only the {@link
 * PromotionSteps} are left, under the write lease. The object serves one run.
 */
public final class TakeoverPlan {
  private final OperationContext context;
  private final EngineNode node;
  private final RoleTransfer transfer;
  private final PromotionSteps steps;
  private final TakenRole taken;
  private boolean hasEnough;

  /**
   * The role record as automatic failover has taken it for this node. The old primary has offered
   * it, or its write lease is over.
   *
   * @param written the record as this node has just written it; empty if it has to be read
   * @param members the pool as this node has read it a moment ago; empty if it has to be read
   * @param awaited the replicas that commits wait for from the first one; empty if for none
   * @param compared how far this node's data went when it was compared with the other candidates;
   *     empty if none of them could take its place
   * @param floor the position that the heartbeat lease demands of a candidate, if it demands one
   * @param requested whether an earlier attempt may have asked the engine to promote itself, which
   *     cannot be taken back
   * @param promoting called before each step that promotes the engine; throws to forbid it
   * @param serving called as soon as the engine is seen to be a primary
   * @param promoted called when all steps of the promotion are done, before that is published
   * @param published called right after that
   */
  public record TakenRole(
      Optional<RoleView> written,
      Optional<PoolMembers> members,
      Optional<Set<String>> awaited,
      Optional<Position> compared,
      Optional<Position> floor,
      boolean requested,
      Runnable promoting,
      Runnable serving,
      Runnable promoted,
      Runnable published) {}

  public TakeoverPlan(
      LocalEngine local, Candidate candidate, RoleTransfer transfer, TakenRole taken) {
    this.context = local.context();
    this.node = local.node();
    this.transfer = transfer;
    this.steps = new PromotionSteps(local, candidate);
    this.taken = taken;
  }

  /** The plan, based on the role record. */
  public Plan plan() {
    RoleView view = taken.written().orElseGet(transfer::observe);
    Optional<PromotionVerdict.Allowed> verdict = PromotionSteps.allowed(transfer.judge(view));
    if (verdict.isEmpty()) {
      return steps.rest(view.record().orElseThrow());
    }
    if (!verdict.get().resumed()) {
      throw new RefusedException(
          "the role record, as just read, does not name this node: the reading may be out of date");
    }
    steps.reportTo((stage, record) -> listener(stage).run());
    boolean begun =
        (taken.requested() && !isLostByRestart(verdict.get().next())) || steps.isPromoted();
    steps.prepare(
        verdict.get().next(),
        taken.members().orElseGet(() -> PoolMembers.read(context, node)),
        begun,
        RoleChange.TAKEOVER);
    Plan.Builder plan = Plan.builder().step(holding(view));
    taken.awaited().ifPresent(ids -> plan.steps(node.synchronise(() -> ids)));
    if (begun && isStoppedPrimaryWithoutPosition(node)) {
      steps.startInstead();
    }
    steps.addTo(plan, this::requireEntitled);
    return plan.build();
  }

  private boolean isLostByRestart(RoleRecord claim) {
    return taken
        .floor()
        .filter(floor -> new MinimumPosition(node, floor).isLostByRestart(claim))
        .isPresent();
  }

  /** Such an engine may not know how to promote what is no running replica. */
  public static boolean isStoppedPrimaryWithoutPosition(EngineNode node) {
    return node.standing().answer() == Standing.Answer.UNTOLD
        && node.probe().running() == Probe.Running.NO
        && node.data().madeFor().equals(Optional.of(Role.PRIMARY));
  }

  private Runnable listener(PromotionSteps.Stage stage) {
    return switch (stage) {
      case SERVING -> taken.serving();
      case PROMOTED -> taken.promoted();
      case PUBLISHED -> taken.published();
    };
  }

  private Step holding(RoleView view) {
    return Step.named("take the role")
        .description("Go on, because the role record names this node")
        .undo(steps::giveBack)
        .action(
            step -> {
              // The command that had the node's lock until now may have retired it.
              WriteLeaseFile.of(context).reinstate();
              steps.hold(transfer.resume(view), step);
            });
  }

  private void requireEntitled() {
    if (taken.compared().isPresent() && !steps.isBegun()) {
      steps.requireData(taken.compared().get());
    } else if (!hasEnough) {
      taken.floor().ifPresent(floor -> new MinimumPosition(node, floor).require(steps::others));
    }
    hasEnough = true;
    taken.promoting().run();
  }
}
