package io.ec2cluster.api;

import io.ec2cluster.Report;
import io.ec2cluster.role.HandoverOptions;
import io.ec2cluster.role.InitOptions;
import io.ec2cluster.role.LeaveOptions;
import io.ec2cluster.role.PromoteOptions;
import io.ec2cluster.role.RejoinOptions;
import io.ec2cluster.role.StatusReport;
import java.util.Optional;

/**
 * The operations of an engine with a primary, on this machine. Each does what the command of the
 * same name does. A change reports its failure instead of throwing it: add {@link Report#orThrow}.
 * To cancel one, interrupt its thread. Thread-safe.
 */
public interface Node {
  /** The same node, whose changes are only planned. */
  Node dryRun();

  /** Wins or loses the role, starts the engine for it, and becomes visible in DNS. */
  default Report init() {
    return init(InitOptions.defaults());
  }

  /** The same with options. */
  Report init(InitOptions options);

  /** Hands the role of this primary to the most advanced replica, and becomes its replica. */
  default Report handover() {
    return handover(HandoverOptions.plain());
  }

  /** The same with options. */
  Report handover(HandoverOptions options);

  /** Hands the role to the replica with this instance id. */
  default Report handoverTo(String instanceId) {
    return handover(HandoverOptions.plain().withSuccessor(Optional.of(instanceId)));
  }

  /** Makes this replica the primary, once the old one is proven to be gone. */
  default Report promote() {
    return promote(PromoteOptions.plain());
  }

  /** The same with options. */
  Report promote(PromoteOptions options);

  /** Brings this former primary back as a replica. */
  default Report rejoin() {
    return rejoin(new RejoinOptions(false, false));
  }

  /** The same with options. */
  Report rejoin(RejoinOptions options);

  /** Takes this replica out of the cluster. */
  default Report leave() {
    return leave(new LeaveOptions(false, false, false, Optional.empty()));
  }

  /** The same with options, which a primary needs. */
  Report leave(LeaveOptions options);

  /**
   * Stops this node's server in order. The node keeps its role and its data, no replica takes over,
   * and {@link #init} starts it again.
   */
  Report stop();

  /**
   * Every member, the role record, the DNS names, and what does not match.
   *
   * @throws io.ec2cluster.Ec2ClusterException if the zone cannot be read
   */
  StatusReport status();

  /**
   * Who would take over if the primary died now.
   *
   * @throws io.ec2cluster.Ec2ClusterException if the zone or the table cannot be read
   */
  FailoverStatus failover();
}
