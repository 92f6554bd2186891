package io.ec2cluster.elb.internal.balancer.aws;

import com.google.common.net.InetAddresses;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.UsageException;
import io.ec2cluster.elb.internal.balancer.BalancerId;
import io.ec2cluster.elb.internal.balancer.Membership;
import io.ec2cluster.elb.internal.balancer.Target;
import io.ec2cluster.elb.internal.balancer.Target.State;
import io.ec2cluster.elb.internal.balancer.aws.TargetAddresses.Owners;
import java.net.Inet6Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetDescription;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetHealthDescription;

/**
 * A target group of an application, network or gateway load balancer, whose targets are instances
 * or their addresses. Safe for use by several threads.
 */
final class TargetGroup extends AwsBalancer {
  /**
   * The zone with which an address outside the group's network is registered (API reference,
   * TargetDescription).
   */
  private static final String ANY_NETWORK = "all";

  private final GroupDescription group;
  private final OwnIdentity self;
  private final TargetGroupApi api;

  /**
   * An existing group, identified by its ARN. So all instances find the same ledger, however the
   * group was named.
   */
  TargetGroup(
      GroupDescription group,
      OwnIdentity self,
      TargetGroupApi api,
      InstanceApi instances,
      Time time) {
    super(new BalancerId(BalancerId.Kind.TG, group.arn()), self.instanceId(), instances, time);
    this.group = group;
    this.self = self;
    this.api = api;
  }

  GroupDescription description() {
    return group;
  }

  @Override
  List<ObservedTarget> observeTargets() {
    List<TargetHealthDescription> reported = api.health(group.arn());
    Owners owners =
        group.kind() == GroupDescription.Kind.INSTANCE
            ? new Owners(Map.of(), true)
            : owners(reported);
    List<ObservedTarget> seen = new ArrayList<>();
    for (TargetHealthDescription one : reported) {
      Membership membership = membership(one.target());
      TargetStates state = TargetStates.read(one);
      Optional<String> owner = Optional.ofNullable(owners.ids().get(membership.target()));
      if (owner.isEmpty() && !owners.complete()) {
        // The ledger may list this instance as out, so it must not count as in service.
        state = new TargetStates(State.OUT_OF_SERVICE, false, "EC2 does not say whose it is");
      }
      String instance = owner.orElse(membership.target());
      seen.add(
          new ObservedTarget(
              new Target(instance, membership, state.state(), state.description()), state.known()));
    }
    return List.copyOf(seen);
  }

  private Owners owners(List<TargetHealthDescription> reported) {
    Set<String> addresses = new TreeSet<>();
    Set<String> outside = new TreeSet<>();
    for (TargetHealthDescription one : reported) {
      boolean anywhere = ANY_NETWORK.equals(one.target().availabilityZone());
      (anywhere ? outside : addresses).add(one.target().id());
    }
    Owners owners =
        new TargetAddresses(instances()).owners(self.instanceId(), addresses, outside, group.vpc());
    for (String address : self.addresses()) {
      boolean listed = addresses.contains(address) || outside.contains(address);
      if (listed && !owners.ids().containsKey(address)) {
        throw new EnvironmentException(
            "%s is registered with %s, and EC2 does not say of which instance it is: the others would not recognise this one, %s, in the load balancer's answer. Nothing was changed. Try again if the instance is new; an address of another network than the group's has to be registered with the zone 'all'"
                .formatted(address, id(), self.instanceId()));
      }
    }
    return owners;
  }

  /** An instance cannot be registered with a zone (API reference, TargetDescription). */
  private Membership membership(TargetDescription reported) {
    Optional<String> zone =
        group.kind() != GroupDescription.Kind.INSTANCE
            ? Optional.ofNullable(reported.availabilityZone())
            : Optional.empty();
    OptionalInt port =
        reported.port() == null ? OptionalInt.empty() : OptionalInt.of(reported.port());
    return new Membership(reported.id(), port, zone);
  }

  @Override
  public void deregister(List<Membership> memberships) {
    if (memberships.isEmpty() || api.deregister(group.arn(), memberships)) {
      return;
    }
    // One of several may be unknown, and all are refused because of it.
    for (Membership one : memberships) {
      if (!api.deregister(group.arn(), List.of(one)) && isIn(one)) {
        throw new EnvironmentException(
            "cannot deregister %s from %s: it lists the target, and refuses it as unknown (InvalidTarget). Check the target group, and try again"
                .formatted(one, id()));
      }
    }
  }

  private boolean isIn(Membership membership) {
    return api.health(group.arn()).stream()
        .filter(reported -> membership(reported.target()).equals(membership))
        .anyMatch(reported -> TargetStates.read(reported).state() != State.DRAINING);
  }

  @Override
  public void register(List<Membership> memberships) {
    if (!memberships.isEmpty()) {
      api.register(group.arn(), memberships);
    }
  }

  @Override
  public List<Membership> usual() {
    return List.of(
        switch (group.kind()) {
          case INSTANCE -> Membership.of(self.instanceId(), group.port());
          case IPV6 -> Membership.of(address(true), group.port());
          default -> Membership.of(address(false), group.port());
        });
  }

  private String address(boolean v6) {
    return self.addresses().stream()
        .filter(one -> InetAddresses.forString(one) instanceof Inet6Address == v6)
        .findFirst()
        .orElseThrow(() ->
            new UsageException(
                "%s holds %s addresses, and the metadata of this instance have none. Register it by hand"
                    .formatted(id(), v6 ? "IPv6" : "IPv4")));
  }

  @Override
  public Duration drainDelay() {
    return api.delay(group.arn());
  }

  @Override
  public boolean isFailing(Target target) {
    return target.state() == State.OUT_OF_SERVICE && target.words().startsWith("unhealthy");
  }
}
