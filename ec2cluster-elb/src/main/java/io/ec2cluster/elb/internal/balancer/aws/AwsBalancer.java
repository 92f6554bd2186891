package io.ec2cluster.elb.internal.balancer.aws;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.elb.internal.balancer.BalancerId;
import io.ec2cluster.elb.internal.balancer.LoadBalancer;
import io.ec2cluster.elb.internal.balancer.Target;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** What the load balancers of AWS have in common: they ask EC2 about their instances. */
abstract class AwsBalancer implements LoadBalancer {
  private static final Duration KNOWN_STATE_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

  private final BalancerId id;
  private final String self;
  private final InstanceApi instances;
  private final Time time;

  /**
   * An existing load balancer.
   *
   * @param self the instance id
   */
  AwsBalancer(BalancerId id, String self, InstanceApi instances, Time time) {
    this.id = id;
    this.self = self;
    this.instances = instances;
    this.time = time;
  }

  /** The members, from one answer of the load balancer. */
  abstract List<ObservedTarget> observeTargets();

  final InstanceApi instances() {
    return instances;
  }

  @Override
  public final BalancerId id() {
    return id;
  }

  @Override
  public final String self() {
    return self;
  }

  /**
   * Reads until the state of this instance is known. Another instance in an unknown state simply
   * does not count as in service, which is safe. For this instance neither assumption is safe. As
   * out of service it would leave without a turn; as in service it would be reported as back too
   * early.
   *
   * @throws EnvironmentException if it is not known within half a minute
   */
  @Override
  public final List<Target> targets() throws InterruptedException {
    long start = time.nanos();
    while (true) {
      List<ObservedTarget> answer = observeTargets();
      Optional<ObservedTarget> unknown =
          answer.stream()
              .filter(seen -> !seen.known() && seen.target().instance().equals(self))
              .findFirst();
      if (unknown.isEmpty()) {
        return answer.stream().map(ObservedTarget::target).toList();
      }
      if (time.nanos() - start >= KNOWN_STATE_TIMEOUT.toNanos()) {
        throw new EnvironmentException(
            "%s does not know the state of this instance: it has answered '%s' for %s for %d s. Nothing was changed by asking; try again later"
                .formatted(
                    id,
                    unknown.get().target().words(),
                    unknown.get().target().membership(),
                    KNOWN_STATE_TIMEOUT.toSeconds()));
      }
      time.sleep(POLL_INTERVAL);
    }
  }

  @Override
  public final Set<String> terminated(Set<String> ids) {
    return instances.terminated(ids);
  }

  @Override
  public final Set<String> forgotten(Set<String> ids) {
    return instances.unknownIds(ids);
  }

  @Override
  public final Map<String, String> addresses(Set<String> ids) {
    return instances.addresses(ids);
  }

  @Override
  public final Map<String, String> zones(Set<String> ids) {
    return instances.zones(ids);
  }

  @Override
  public final Traffic traffic() {
    return new Traffic(OptionalLong.empty(), 0);
  }

  @Override
  public final Duration propagation() {
    return AwsBalancers.PROPAGATION_DELAY;
  }

  @Override
  public final String toString() {
    return id.toString();
  }
}
