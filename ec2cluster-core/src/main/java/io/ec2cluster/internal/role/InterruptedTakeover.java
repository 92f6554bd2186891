package io.ec2cluster.internal.role;

import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.role.candidates.MinimumPosition;
import io.ec2cluster.internal.role.steps.LocalCandidate;
import io.ec2cluster.internal.role.steps.PoolMembers;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.RoleRecord;
import io.ec2cluster.role.RoleTransfer;
import io.ec2cluster.role.RoleView;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Position;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import java.util.List;
import java.util.Optional;

/**
 * Checks the data of a node before its agent resumes a takeover. Resuming removes the token from
 * the role record, after which no candidate can take over. So a node that could not finish must not
 * begin.
 *
 * @param claim the role record, which names this node and has a token
 */
record InterruptedTakeover(OperationContext context, EngineNode node, RoleRecord claim) {

  /**
   * Empty if the node may go on. Otherwise a node that was never promoted gives the role back.
   *
   * @throws RefusedException if it can do neither
   */
  Plan check(Optional<Position> floor) {
    Optional<String> loss = node.hasCrashed() ? lossInFiles() : floor.flatMap(this::lossByRestart);
    if (loss.isEmpty()) {
      return Plan.empty();
    }
    if (!node.isProvenReplica()) {
      throw MinimumPosition.refusal(node, loss.get());
    }
    return Plan.builder()
        .step(Step.named("give the role back").action(step -> giveBack(step, loss.get())))
        .build();
  }

  private Optional<String> lossInFiles() {
    NodeData data = node.data();
    List<Member> former =
        claim.previous().map(old -> PoolMembers.of(old.owner())).stream().toList();
    return data.kind() == NodeData.Kind.EMPTY
        ? Optional.of(data.description())
        : node.outdatedReturn(former);
  }

  private Optional<String> lossByRestart(Position floor) {
    return new MinimumPosition(node, floor).isLostByRestart(claim)
        ? Optional.of(node.standing().description())
        : Optional.empty();
  }

  /** The record keeps its token, so the former primary can return, or a candidate take over. */
  private void giveBack(StepContext step, String loss) throws InterruptedException {
    RoleTransfer transfer = RoleOperations.transfer(context, new LocalCandidate(context).of(node));
    RoleView view = transfer.observe();
    boolean released =
        view.record().map(RoleRecord::nonce).equals(Optional.of(claim.nonce()))
            && transfer.resume(view).release();
    if (!released) {
      throw new RefusedException("the role record has changed: another node may have taken over");
    }
    step.note(
        "this node began to take over, and may have lost data since (%s). It stays a replica, so that another candidate or the former primary can go on"
            .formatted(loss));
  }
}
