package io.ec2cluster.role;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * The data that a node holds.
 *
 * @param kind whether there is any
 * @param identity the data's identity, if the engine has one (the Postgres system identifier)
 * @param madeFor the role that the data was last prepared for, if known
 * @param description for messages: where the data is and what was found
 * @param primaryTimeline the lowest timeline on which this data can be a primary's: its own if it
 *     is one, else the first above all that this node knows of. Empty if the engine does not number
 *     its promotions
 */
public record NodeData(
    Kind kind,
    Optional<String> identity,
    Optional<Role> madeFor,
    String description,
    OptionalLong primaryTimeline) {
  /** The data of an engine without timelines. */
  public NodeData(
      Kind kind, Optional<String> identity, Optional<Role> madeFor, String description) {
    this(kind, identity, madeFor, description, OptionalLong.empty());
  }

  /** Whether there is data. */
  public enum Kind {
    /** There is none: this node can found a cluster or become a new replica. */
    EMPTY,
    /** There is some. */
    PRESENT,
    /** The engine cannot determine it, so the role record alone decides. */
    UNKNOWN
  }

  /** No data at the described place. */
  public static NodeData empty(String description) {
    return new NodeData(Kind.EMPTY, Optional.empty(), Optional.empty(), description);
  }

  /** The engine cannot determine whether there is data. */
  public static NodeData unknown(String description) {
    return new NodeData(Kind.UNKNOWN, Optional.empty(), Optional.empty(), description);
  }
}
