package io.ec2cluster.spi;

import io.ec2cluster.role.Role;
import io.ec2cluster.role.RoleNames;
import java.util.List;
import java.util.OptionalLong;

/**
 * The role that this node has been given, with what its steps need to know.
 *
 * @param role the role
 * @param epoch the epoch of the role record
 * @param founding whether this node founds the cluster; only then may a primary create an empty
 *     data set
 * @param names the cluster's names
 * @param primary how to reach the primary; for a primary, itself
 * @param members the other known members, for a promotion; otherwise empty
 * @param timeline for a promotion, the timeline that the role record reserves for it; another
 *     primary may have used any lower one. Empty unless the engine reports {@link
 *     io.ec2cluster.role.NodeData#primaryTimeline}
 */
public record Assignment(
    Role role,
    long epoch,
    boolean founding,
    RoleNames names,
    PrimaryLocation primary,
    List<Member> members,
    OptionalLong timeline) {
  /** Copies the members. */
  public Assignment {
    members = List.copyOf(members);
  }

  /** An assignment without a reserved timeline. */
  public Assignment(
      Role role,
      long epoch,
      boolean founding,
      RoleNames names,
      PrimaryLocation primary,
      List<Member> members) {
    this(role, epoch, founding, names, primary, members, OptionalLong.empty());
  }

  /** An assignment without other members. */
  public Assignment(
      Role role, long epoch, boolean founding, RoleNames names, PrimaryLocation primary) {
    this(role, epoch, founding, names, primary, List.of());
  }
}
