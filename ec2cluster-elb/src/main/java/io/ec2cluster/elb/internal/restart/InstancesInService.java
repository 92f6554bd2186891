package io.ec2cluster.elb.internal.restart;

import io.ec2cluster.elb.internal.balancer.LoadBalancer;
import io.ec2cluster.elb.internal.balancer.Membership;
import io.ec2cluster.elb.internal.balancer.Target;
import io.ec2cluster.elb.internal.balancer.Target.State;
import io.ec2cluster.elb.internal.ledger.Ledger;
import io.ec2cluster.elb.internal.turn.FleetView;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A load balancer's answer in the form that the rules need. An instance with several ports is in
 * service only if all of them are. There is one exception: when this instance asks whether it may
 * leave, one port in service is enough, because its traffic would be taken away.
 */
public final class InstancesInService {

  private final LoadBalancer balancer;
  private final String self;
  private final List<Target> targets;

  private InstancesInService(LoadBalancer balancer, List<Target> targets) {
    this.balancer = balancer;
    this.self = balancer.self();
    this.targets = targets;
  }

  /** Asks a load balancer. */
  public static InstancesInService of(LoadBalancer balancer) throws InterruptedException {
    return new InstancesInService(balancer, balancer.targets());
  }

  /** The memberships of this instance. */
  public List<Membership> own() {
    return targets.stream()
        .filter(target -> target.instance().equals(self))
        .map(Target::membership)
        .toList();
  }

  /** Whether this instance gets requests at any of its ports. */
  public boolean isServing() {
    return targets.stream()
        .anyMatch(target -> target.instance().equals(self) && target.state() == State.IN_SERVICE);
  }

  /**
   * Adds how this instance has to be put back. While it serves, that is its present state.
   * Otherwise an earlier record is kept, because the load balancer may already show the effect of
   * the removal.
   */
  public Intent into(Intent earlier) throws InterruptedException {
    boolean known = !earlier.of(balancer.id()).isEmpty();
    if (known && !isServing()) {
      return earlier;
    }
    return earlier.with(balancer.id(), own().isEmpty() ? balancer.usual() : own());
  }

  /** The members in the answer. */
  public List<Target> targets() {
    return targets;
  }

  /**
   * The answer for the rules.
   *
   * @param ledger the ledger whose entries are checked for terminated instances
   * @param atLeast how large the fleet is at least
   * @param now the wall clock, in seconds
   * @param whole whether this instance, too, must be in service at all its ports
   */
  public FleetView view(Ledger ledger, long atLeast, long now, boolean whole)
      throws InterruptedException {
    Map<String, Set<State>> states = new LinkedHashMap<>();
    for (Target target : targets) {
      states.computeIfAbsent(target.instance(), id -> new HashSet<>()).add(target.state());
    }
    Set<String> inService =
        states.entrySet().stream()
            .filter(entry -> isInService(entry.getKey(), entry.getValue(), whole))
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet());
    return new FleetView(
        states.keySet(),
        inService,
        TerminatedInstances.among(ledger, balancer, states.keySet(), now),
        atLeast);
  }

  private boolean isInService(String instance, Set<State> states, boolean whole) {
    if (!instance.equals(self)) {
      return states.equals(Set.of(State.IN_SERVICE));
    }
    // The earlier membership may still drain beside the new one.
    return states.contains(State.IN_SERVICE) && !(whole && states.contains(State.OUT_OF_SERVICE));
  }
}
