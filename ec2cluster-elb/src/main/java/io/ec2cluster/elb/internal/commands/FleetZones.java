package io.ec2cluster.elb.internal.commands;

import io.ec2cluster.UsageException;
import io.ec2cluster.elb.internal.balancer.LoadBalancer;
import io.ec2cluster.elb.internal.ledger.Ledger;
import io.ec2cluster.elb.internal.turn.FleetView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;

/**
 * The zones of a load balancer's instances. An instance never moves, so each is looked up once. For
 * use by one thread.
 */
final class FleetZones implements BiFunction<FleetView, Ledger, FleetView> {
  private final LoadBalancer balancer;
  private final Map<String, String> known = new HashMap<>();

  FleetZones(LoadBalancer balancer, Map<String, List<String>> configured) {
    this.balancer = balancer;
    configured.forEach((zone, instances) -> instances.forEach(id -> known.put(id, zone)));
  }

  @Override
  public FleetView apply(FleetView fleet, Ledger ledger) {
    Set<String> missing = new TreeSet<>(fleet.registered());
    ledger.out().forEach(entry -> missing.add(entry.id()));
    missing.removeAll(known.keySet());
    known.putAll(balancer.zones(missing));
    missing.removeAll(known.keySet());
    // An instance that only the ledger remembers may be gone for good.
    missing.retainAll(fleet.registered());
    if (!missing.isEmpty()) {
      throw new UsageException(
          "elb.zone-quorum: found no zone for %s of %s, expected one for every instance: list them in elb.zones, such as {a: [web1, web2], b: [web3, web4]}"
              .formatted(String.join(", ", missing), balancer.id()));
    }
    return new FleetView(
        fleet.registered(), fleet.inService(), fleet.terminated(), fleet.atLeast(), known);
  }
}
