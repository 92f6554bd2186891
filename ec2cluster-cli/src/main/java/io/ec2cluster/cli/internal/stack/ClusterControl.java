package io.ec2cluster.cli.internal.stack;

import java.util.Optional;

/** The commands with which an operator steers a cluster from outside. */
public interface ClusterControl {
  /** The instance id of the primary; empty unless one is published. */
  Optional<String> findPrimary();

  /** The replica that would take over, by the cluster's answer or the primary's last heartbeat. */
  Optional<String> findSuccessor();

  /** Makes a replica the primary, or throws. */
  void handOver();

  /** Lets the backups hold every write that was confirmed before this call, or throws. */
  void takeBackup(StackEngine engine);

  /** Stores the configuration that the nodes have from their user data, unless one is stored. */
  void storeConfiguration();
}
