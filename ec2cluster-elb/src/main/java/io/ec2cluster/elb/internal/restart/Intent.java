package io.ec2cluster.elb.internal.restart;

import com.google.common.collect.ImmutableSortedMap;
import io.ec2cluster.elb.internal.balancer.BalancerId;
import io.ec2cluster.elb.internal.balancer.Membership;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * How an instance was in its load balancers before it was taken out, so that this can be put back.
 *
 * @param memberships the memberships by load balancer; no list is empty
 * @param standby the Auto Scaling group in whose standby the instance was put, or was about to be
 *     put
 */
public record Intent(Map<BalancerId, List<Membership>> memberships, Optional<String> standby) {
  /** There is nothing to put back. */
  public static final Intent NOTHING = new Intent(Map.of(), Optional.empty());

  /** Copies the memberships. */
  public Intent {
    memberships = ImmutableSortedMap.copyOf(memberships);
  }

  /** The memberships in one load balancer; empty if they are not known. */
  public List<Membership> of(BalancerId balancer) {
    return memberships.getOrDefault(balancer, List.of());
  }

  /**
   * A copy with the memberships in one load balancer replaced. Empty memberships change nothing.
   */
  public Intent with(BalancerId balancer, List<Membership> as) {
    if (as.isEmpty()) {
      return this;
    }
    Map<BalancerId, List<Membership>> all = new TreeMap<>(memberships);
    all.put(balancer, List.copyOf(as));
    return new Intent(all, standby);
  }

  /** A copy with the group whose standby has to be ended. */
  public Intent inStandby(Optional<String> group) {
    return new Intent(memberships, group);
  }
}
