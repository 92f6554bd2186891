package io.ec2cluster.elb.internal.balancer;

import java.util.Optional;
import java.util.OptionalInt;

/**
 * One way in which an instance is in a load balancer. This is written down before the instance is
 * taken out, and put back afterwards.
 *
 * @param target the id or address under which it is registered
 * @param port its port, if the load balancer keeps one per member
 * @param detail what else has to be put back, in the load balancer's own terms: the availability
 *     zone that an address outside the network was registered with; HAProxy's administrative state
 *     and weight
 */
public record Membership(String target, OptionalInt port, Optional<String> detail) {
  /** A membership by an id alone. */
  public static Membership of(String target) {
    return new Membership(target, OptionalInt.empty(), Optional.empty());
  }

  /** A membership at a port. */
  public static Membership of(String target, int port) {
    return new Membership(target, OptionalInt.of(port), Optional.empty());
  }

  @Override
  public String toString() {
    return target
        + (port.isPresent() ? ":" + port.getAsInt() : "")
        + detail.map(in -> " (" + in + ")").orElse("");
  }
}
