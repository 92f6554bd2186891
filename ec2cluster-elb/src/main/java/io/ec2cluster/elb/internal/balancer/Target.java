package io.ec2cluster.elb.internal.balancer;

import com.google.common.base.Ascii;

/**
 * What a load balancer says about a member. An instance with several ports is several members.
 *
 * @param instance the id of the instance in the ledger: the EC2 instance id, or HAProxy's name of
 *     the server
 * @param membership how it is a member
 * @param state whether it gets requests
 * @param words the load balancer's own description of the state, with the reason
 */
public record Target(String instance, Membership membership, State state, String words) {
  /** Whether a member gets new requests. */
  public enum State {
    /** It gets new requests. */
    IN_SERVICE,
    /** It gets no new requests, and finishes those that it has. */
    DRAINING,
    /** It is new, unhealthy or switched off, or its state is unknown. */
    OUT_OF_SERVICE;

    /** The state as text, for users. */
    public String word() {
      return Ascii.toLowerCase(name()).replace('_', ' ');
    }
  }
}
