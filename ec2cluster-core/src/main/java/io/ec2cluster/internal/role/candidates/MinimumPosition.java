package io.ec2cluster.internal.role.candidates;

import io.ec2cluster.RefusedException;
import io.ec2cluster.internal.role.steps.PoolMembers;
import io.ec2cluster.role.NodeData;
import io.ec2cluster.role.RoleRecord;
import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.Position;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.Standing;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The data that a node has to have when it is promoted after a takeover. It had that much when it
 * was chosen, but a crash since then may have left it with older files.
 */
public record MinimumPosition(EngineNode node, Position floor) {

  /**
   * Refuses if the node may have less.
   *
   * @param others the nodes that may have more
   */
  public void require(Supplier<List<Member>> others) {
    Standing own = node.standing();
    if (own.position().isPresent() && own.position().get().reaches(floor)) {
      return;
    }
    boolean stopped = node.probe().running() == Probe.Running.NO;
    // After a crash only the engine knows whether its files have everything that it had.
    Optional<String> doubt =
        stopped && node.hasCrashed()
            ? node.outdatedReturn(others.get())
            : stopped || !own.isPrimary() ? Optional.of(own.description()) : Optional.empty();
    if (doubt.isPresent()) {
      throw refusal(node, doubt.get());
    }
  }

  /**
   * Whether the init system has started the server of this claim's owner again, as a replica and
   * from older files. Such a server was not promoted, and will not be.
   */
  public boolean isLostByRestart(RoleRecord claim) {
    return node.hasRestarted(PoolMembers.of(claim.owner()))
        && node.isProvenReplica()
        && node.standing().position().filter(own -> !own.reaches(floor)).isPresent();
  }

  /** The refusal to go on with a promotion, with the ways out. */
  public static RefusedException refusal(EngineNode node, String doubt) {
    String force =
        node.data().kind() == NodeData.Kind.EMPTY
            ? ""
            : "either accept the loss with 'ec2cluster promote --force' here, or ";
    return new RefusedException(
        "this node began to take over, and may have lost data since (%s). If no node becomes the primary by itself, run 'ec2cluster promote' on the most advanced replica. If there is no replica, %sgo back to the former primary: stop this server, and run 'ec2cluster lease release --force'"
            .formatted(doubt, force));
  }
}
