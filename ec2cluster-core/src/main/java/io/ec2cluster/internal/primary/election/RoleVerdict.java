package io.ec2cluster.internal.primary.election;

import io.ec2cluster.internal.store.record.RoleRecord;

/** What the rules tell a node to do, given what it sees. */
public sealed interface RoleVerdict {
  /** The reason, for people. */
  String reason();

  /**
   * Write this record. If the write succeeds, be the primary.
   *
   * @param grounds the rule that allows it
   * @param next the record to write
   */
  record Claim(Grounds grounds, RoleRecord next, String reason) implements RoleVerdict {}

  /**
   * Be a replica of this primary.
   *
   * @param primary the primary; its epoch is 0 if there is only a name and no role record
   */
  record Follow(Leader primary, String reason) implements RoleVerdict {}

  /** Wait and check again: another node has to act first. */
  record Wait(String reason) implements RoleVerdict {}

  /** Do nothing: a safety rule forbids it, and checking again will not help. */
  record Refuse(String reason) implements RoleVerdict {}

  /** The rule by which a node may claim the role. */
  enum Grounds {
    /** No cluster was ever published: this node founds it. */
    FOUND,
    /** The previous claimant is proven dead and never published: this node founds the cluster. */
    TAKE_OVER,
    /** This node claimed the role before it crashed. */
    RESUME,
    /** This node is the published primary and comes back. */
    RETURN,
    /** This node gave the role back and still holds the data. */
    RECLAIM,
    /** Nobody accepted this node's handover. */
    TAKE_BACK,
    /**
     * The primary name points at this node but has no role record; the predecessor of ec2cluster
     * made it.
     */
    ADOPT;

    /** Whether the claimant may create an empty data set. */
    public boolean founds(RoleRecord claimed) {
      return !claimed.everPublished() && this != ADOPT;
    }
  }
}
