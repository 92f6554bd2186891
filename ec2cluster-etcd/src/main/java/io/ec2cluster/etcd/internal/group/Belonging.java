package io.ec2cluster.etcd.internal.group;

/** The state of this node in its group. */
public enum Belonging {
  /** The node is in the group. */
  MEMBER,
  /** The group holds the node in a launch hook until it hears that the node has arrived. */
  ARRIVING_HELD,
  /** The node is being removed from the group, or is already out of it. */
  DEPARTING,
  /** The node is being removed, and a hook holds it until the group hears that it has departed. */
  DEPARTING_HELD
}
