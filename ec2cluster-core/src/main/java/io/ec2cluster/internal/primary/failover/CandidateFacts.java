package io.ec2cluster.internal.primary.failover;

import java.util.Optional;

/**
 * What the primary's agent asks of a candidate's agent now and then.
 *
 * @param zone the node's Availability Zone, if it has one
 * @param restarting whether its server was stopped for planned work, and is to come back
 */
public record CandidateFacts(
    String cluster, String instance, Optional<String> zone, boolean restarting) {

  /** The last word of the path. */
  public static final String PATH = "candidate";
}
