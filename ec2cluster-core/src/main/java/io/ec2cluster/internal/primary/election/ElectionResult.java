package io.ec2cluster.internal.primary.election;

import io.ec2cluster.role.Role;

/** The result of the election for this node. */
public sealed interface ElectionResult {
  /** The role that the node has now. */
  Role role();

  /**
   * This node holds the role record.
   *
   * @param tenure the record, to be published or released
   * @param grounds the rule by which it was won
   */
  record Won(Tenure tenure, RoleVerdict.Grounds grounds) implements ElectionResult {
    @Override
    public Role role() {
      return Role.PRIMARY;
    }
  }

  /**
   * Another node is the published primary.
   *
   * @param leader the published primary
   */
  record Lost(Leader leader) implements ElectionResult {
    @Override
    public Role role() {
      return Role.REPLICA;
    }
  }
}
