package io.ec2cluster.elb.internal.turn;

import com.google.common.collect.Sets;
import io.ec2cluster.elb.internal.ledger.Entry;
import io.ec2cluster.elb.internal.ledger.Ledger;
import java.util.Map;
import java.util.Set;

/**
 * A load balancer's answer about its instances, completed by the group and EC2.
 *
 * @param registered all instances in its answer, in whatever state
 * @param inService the instances that get requests
 * @param terminated listed instances that are proven to be terminated; "not found" is no proof
 * @param atLeast how large the fleet is at least: the group's desired capacity, or the running
 *     instances with the fleet's tags; 0 if neither is known
 * @param zones the zone of each instance; empty if zones have no floor
 */
public record FleetView(
    Set<String> registered,
    Set<String> inService,
    Set<String> terminated,
    long atLeast,
    Map<String, String> zones) {
  /** A fleet without zones. */
  public FleetView(
      Set<String> registered, Set<String> inService, Set<String> terminated, long atLeast) {
    this(registered, inService, terminated, atLeast, Map.of());
  }

  /** Copies the sets. */
  public FleetView {
    registered = Set.copyOf(registered);
    inService = Set.copyOf(inService);
    terminated = Set.copyOf(terminated);
    zones = Map.copyOf(zones);
  }

  /** A copy with one more instance in service. */
  public FleetView withInService(String instance) {
    return new FleetView(
        registered, Sets.union(inService, Set.of(instance)), terminated, atLeast, zones);
  }

  /** How large the fleet is, including instances that are out. */
  public long size(Ledger ledger) {
    long onlyListed =
        ledger.out().stream().filter(entry -> !registered.contains(entry.id())).count();
    return Math.max(atLeast, registered.size() + onlyListed);
  }

  /**
   * How many instances are in service and not listed as out. A listed one is about to leave, or the
   * answer does not show yet that it has left.
   */
  public long inService(Ledger ledger) {
    return inService.size()
        - ledger.out().stream().map(Entry::id).filter(inService::contains).count();
  }
}
