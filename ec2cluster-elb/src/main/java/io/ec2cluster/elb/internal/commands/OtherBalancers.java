package io.ec2cluster.elb.internal.commands;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import io.ec2cluster.aws.AwsCloud;
import io.ec2cluster.elb.internal.balancer.BalancerId;
import io.ec2cluster.elb.internal.balancer.LoadBalancer;
import io.ec2cluster.elb.internal.balancer.aws.AwsBalancers;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The load balancers that send requests to this instance, and that a command does not take it out
 * of. It does not do so by itself: they may belong to another service, and their floor or a missing
 * permission could forbid every restart.
 *
 * @param found their ids
 * @param failures why there may be more
 */
record OtherBalancers(Set<BalancerId> found, List<String> failures) {
  static final String FIX =
      "add those that use the restarted service to elb.load-balancers on every instance, and name none in the command";

  /** A warning is not worth a long wait. */
  private static final Duration RETRY_DEADLINE = Duration.ofSeconds(3);

  /**
   * Asks each HAProxy, and AWS.
   *
   * @param used the load balancers that the command takes this instance out of
   * @param named whether a user has chosen them; otherwise they are all that AWS has
   */
  static OtherBalancers find(OperationContext context, List<LoadBalancer> used, boolean named)
      throws InterruptedException {
    Set<BalancerId> found = new TreeSet<>();
    List<String> failures = new ArrayList<>();
    for (LoadBalancer balancer : used) {
      try {
        found.addAll(balancer.siblings());
      } catch (EnvironmentException unknown) {
        failures.add(String.valueOf(unknown.getMessage()));
      }
    }
    Optional<AwsCloud> aws = context.cloud().as(AwsCloud.class);
    if (named && aws.isPresent()) {
      try {
        new AwsBalancers(aws.get(), context.time(), RETRY_DEADLINE)
            .own()
            .forEach(balancer -> found.add(balancer.id()));
      } catch (EnvironmentException | UsageException unknown) {
        failures.add(String.valueOf(unknown.getMessage()));
      }
    }
    used.forEach(balancer -> found.remove(balancer.id()));
    return new OtherBalancers(found, failures);
  }

  /** Empty if none was found. */
  Optional<String> warning() {
    return found.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "this instance also gets requests from %s, where it is not drained"
                .formatted(found.stream().map(Object::toString).collect(Collectors.joining(", "))));
  }

  /** Empty if the search was complete. */
  Optional<String> doubt() {
    return failures.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "whether other load balancers lead to this instance is not known: "
                + String.join("; ", failures));
  }

  /** What a command says before it changes anything. */
  List<String> notes() {
    List<String> notes = new ArrayList<>();
    warning().ifPresent(text -> notes.add("Warning: " + text + ": " + FIX));
    doubt().ifPresent(notes::add);
    return notes;
  }
}
