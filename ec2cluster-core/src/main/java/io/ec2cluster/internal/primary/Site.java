package io.ec2cluster.internal.primary;

import io.ec2cluster.spi.EngineNode;
import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.Probe;
import io.ec2cluster.spi.Step;
import java.util.List;
import java.util.Optional;

/**
 * The node of an engine that has standby clusters. A standby cluster's only node holds the role
 * record as a primary does, while its server is a read-only copy of another cluster, the source.
 */
public interface Site {
  /** The note in a repository that a standby cluster writes when it replaces its source. */
  String REPLACED = "replaced";

  /** The line of a mark whose promotion can still be refused. Every other mark is final. */
  String PROVISIONAL = "provisional";

  /** The line of a mark whose standby has not followed the source's major upgrade. */
  String OTHER_DATA = "other data";

  /** The answer to any other promotion of a standby cluster's node. */
  String NOT_PROMOTED =
      "this is a standby cluster: run 'ec2cluster standby promote' or 'ec2cluster standby detach'";

  /** Empty for an engine without standby clusters. */
  static Optional<Site> of(EngineNode node) {
    return node instanceof Site site ? Optional.of(site) : Optional.empty();
  }

  /** Whether a node is that of a standby cluster. */
  static boolean isStandby(EngineNode node) {
    return of(node).filter(Site::isStandby).isPresent();
  }

  /** {@link #whyReplaced(boolean)} by a fresh look, for a node of any engine. */
  static Optional<String> whyReplaced(EngineNode node) {
    return of(node).flatMap(site -> site.whyReplaced(false));
  }

  /** What a mark means, and what to do. Its first line is for people. */
  static String replacedBy(String mark) {
    List<String> lines = mark.strip().lines().toList();
    String standby = lines.stream().findFirst().orElse("");
    String removal = "If it is gone for good, 'ec2cluster standby detach --force' removes its mark";
    if (lines.contains(PROVISIONAL)) {
      return "the standby %s is checking whether it may replace this cluster, so no server here may begin to take writes. If its command was interrupted, run 'ec2cluster standby promote' there again, or 'ec2cluster standby start' to call it off. %s"
          .formatted(standby, removal);
    }
    return "this cluster was replaced by its standby %s, so it must not take writes. %s. %s"
        .formatted(
            standby,
            lines.contains(OTHER_DATA)
                ? "That one has the data from before this cluster's major upgrade, so only a new standby cluster can follow it"
                : "To follow that one, set postgres.standby.from and run 'ec2cluster standby start'",
            removal);
  }

  /** Whether this node's data follows a source. */
  boolean isStandby();

  /**
   * Why no server of this cluster may begin to take writes.
   *
   * @param clientsWait whether the answer of the last half minute will do
   */
  Optional<String> whyReplaced(boolean clientsWait);

  /** Why a running primary has to stop, which only a final mark demands. Needs no lock. */
  Optional<String> whyMustStop();

  /** Tells standby clusters which timeline the published primary writes on. Needs no lock. */
  List<Step> announceTimeline();

  /** The plan by which a standby follows again after a takeover in its source, if it needs one. */
  Optional<Plan> rewindStandby();

  /** What {@code init} has to do instead of its own plan, because this is a new standby's node. */
  Optional<Plan> foundStandby();

  /** Tells standby clusters that the last member has stopped, and where its log ends. */
  List<Step> announceShutdown();

  /** A standby's probe with its lag, for which the source's repository is read. */
  Probe withLag(Probe probe);
}
