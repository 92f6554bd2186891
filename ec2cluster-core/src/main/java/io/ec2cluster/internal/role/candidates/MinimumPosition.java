package io.ec2cluster.internal.role.candidates;

import io.ec2cluster.RefusedException;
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
      throw new RefusedException(
          "this node began to take over, and no longer has the data that it had then (%s). To let another node take over, stop the server and run 'ec2cluster promote' on the most advanced replica; 'ec2cluster lease release' here works only if this server was never promoted. To accept the loss instead, run 'ec2cluster promote --force' here"
              .formatted(doubt.get()));
    }
  }
}
