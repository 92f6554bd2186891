package io.ec2cluster.internal.role.transfer;

import io.ec2cluster.role.RoleRecord;
import io.ec2cluster.role.RoleState;
import java.util.Optional;

/** What a handover expects of a replica now, according to the role record. */
public enum CandidateTask {
  NONE,
  /** The primary still runs, and invites this node. */
  ACCEPT,
  /** The primary has stopped and offers its role to this node, which may have begun to take it. */
  PROMOTE;

  /**
   * An agent's answer to an invitation. One that answers otherwise is older, and takes a position
   * that it does not know for the final one.
   */
  public static final String ACCEPTED = "has accepted, and will check the final position";

  /** The part of one node. */
  public static CandidateTask of(Optional<RoleRecord> record, String self) {
    if (record.isPresent() && invites(record.get(), self)) {
      return ACCEPT;
    }
    // A claim with a token is finished like any takeover.
    return record.isPresent()
            && (record.get().isOfferedTo(self)
                || (isBeingTaken(record.get(), self) && record.get().token().isEmpty()))
        ? PROMOTE
        : NONE;
  }

  private static boolean invites(RoleRecord record, String self) {
    return record.state() == RoleState.PUBLISHED
        && !record.isOwnedBy(self)
        && record.invitation().isPresent()
        && record.invitation().get().isOpenTo(self);
  }

  /** In a later epoch this node has displaced the candidate, which only a person may vouch for. */
  public static boolean isBeingTaken(RoleRecord record, String self) {
    return record.isOwnedBy(self)
        && record.state() == RoleState.CLAIMED
        && record.previous().isPresent()
        && record.previous().get().state() == RoleState.HANDOVER
        && record.previous().get().epoch() + 1 == record.epoch();
  }
}
