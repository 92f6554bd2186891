package io.ec2cluster.internal.os.state;

import io.ec2cluster.internal.os.text.KebabCase;
import io.ec2cluster.spi.OperationContext;

/**
 * The files that ec2cluster keeps about a node. Each is named {@code CLUSTER-INSTANCE.EXTENSION}.
 * The extension is the constant's name in kebab case, so renaming a constant loses the stored
 * files.
 *
 * <p>Unless its comment says otherwise, a file is in the state directory, is readable by everybody,
 * and survives both a reboot and {@code leave}.
 *
 * <p>These files of the state directory have other forms of name, and belong to one class each:
 *
 * <ul>
 *   <li>core: {@code hooks/} ({@code PendingHook}), {@code script/} ({@code ScriptNode}) and {@code
 *       *.format} ({@code RoleStoreLocationFile})
 *   <li>command line: {@code agent-*} ({@code AgentVerdict})
 *   <li>Postgres: {@code *.resume} ({@code ResumeNote}), {@code postgres-idle-slots} ({@code
 *       IdleSlotsFile}), {@code *.prepare-source.sql} ({@code SourceScript}) and {@code
 *       migrate.lock} ({@code CommandLock})
 *   <li>Redis: {@code redis/} ({@code Server.stateFile})
 *   <li>etcd: {@code etcd-*} ({@code NodeFactory.nodeFile})
 *   <li>elb: {@code elb-alone/} ({@code RestartFactory})
 * </ul>
 */
public enum NodeFile {
  /** The last epoch that the server followed. Written by the agent; {@code leave} deletes it. */
  EPOCH,

  /** Why the server was demoted. Deleted when the server runs again, and by {@code leave}. */
  DEMOTED,

  /** Why the agent could not bring the server back. Deleted together with {@link #DEMOTED}. */
  OBSTACLE,

  /** The epoch that the data comes from. Plans write it, and compare it with the last restore. */
  DATA_EPOCH,

  /** Marks a replica that a major upgrade has stopped, so that its boot guard reads the record. */
  LEFT_BEHIND,

  /**
   * The pool when this node last ran as the primary. Read before the node starts as the primary
   * again, and deleted when it becomes a replica.
   */
  REPLICAS,

  /** Like {@link #REPLICAS}, for replicas that were connected but not in the pool. */
  OUTSIDERS,

  /** The other replicas that this replica has seen in the pool, which {@code promote} compares. */
  PEERS,

  /** Marks a former primary whose stranded clients the agent disconnects. */
  FORMER_PRIMARY,

  /**
   * Exists from {@code pool leave} to {@code pool join}, and keeps the agent from adding the node.
   */
  OUT_OF_POOL,

  /**
   * When the node left the pool, so that a stop can wait until resolvers have forgotten the node.
   */
  LEFT_POOL,

  /** Tells the agent that a command has stopped the server. Deleted when the server is back. */
  PLANNED_STOP,

  /** The epoch of an unfinished handover, so that a repeated command continues it. */
  HANDOVER,

  /** The nonce of an offer, while {@code handover} waits for the agent to take it back. */
  TAKE_BACK,

  /** Exists while a command holds clients in the pooler, so that the agent can release them. */
  CLIENTS_PAUSED,

  /** The epoch and token under which this primary last went back to its snapshot. Never deleted. */
  SNAPSHOT_START,

  /** Written before this node is published as the primary. Its next pool check deletes it. */
  PUBLICATION,

  /** The agent's latest promises not to take over. Never deleted. */
  WAIVERS,

  /** Exists during {@code restore}, so that a repeated command continues it. */
  RESTORE,

  /** Exists during {@code standby promote} and {@code detach}, so that a repeat continues them. */
  STANDBY,

  /** Why the last backup failed. */
  BACKUP_FAILURE,

  /**
   * Why Route 53 denied the last test of the permission to change the names; empty if it did not
   * answer.
   */
  DNS_DENIED,
  /** Why this node, as the primary, could not write the members' names. */
  MEMBER_NAMES_FAILURE,

  /**
   * Which server belongs to the cluster; the engine's id precedes the extension. Emptied by {@code
   * leave}.
   */
  SERVER,

  /** The node's copy of the cluster's configuration, which every operation reads. */
  CLUSTER_CONFIG,

  /** The server's settings that last worked, for takeovers and starts after a crash. Private. */
  SETTINGS,

  /** The memory from which the server's settings were derived. Private. */
  MEMORY,

  /**
   * A password that was fetched by reference; a hash of the reference follows the extension.
   * Private.
   */
  PASSWORD,

  /** What {@code elb roll} has noted about the release on this node. Private. */
  ELB_ROLL,

  /** The release that served before {@code elb.deploy} last ran. Private. */
  ELB_PREVIOUS,

  /** The processes that the last {@code elb restart} has started. Private. */
  ELB_PROCESSES,

  /**
   * The node lock, in {@code locks/} beside each {@link StartPermit}. Private, and never deleted;
   * the lock ends with its process.
   */
  LOCK,

  /**
   * Until when the server may accept writes. The agent writes it for the watchdog, below {@code
   * /run/ec2cluster} if possible. A reboot ends it, with its {@code .retired} and {@code .state}.
   */
  WRITE_LEASE;

  public String extension() {
    return KebabCase.ofConstant(this);
  }

  /** This file of an operation's node. */
  public StateFile of(OperationContext context) {
    return new StateFile(context, extension());
  }
}
