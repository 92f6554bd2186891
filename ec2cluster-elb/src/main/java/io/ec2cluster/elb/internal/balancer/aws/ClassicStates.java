package io.ec2cluster.elb.internal.balancer.aws;

import com.google.common.base.Ascii;
import com.google.common.base.Strings;
import io.ec2cluster.elb.internal.balancer.Membership;
import io.ec2cluster.elb.internal.balancer.Target;
import io.ec2cluster.elb.internal.balancer.Target.State;
import java.util.List;
import java.util.Optional;
import software.amazon.awssdk.services.elasticloadbalancing.model.InstanceState;

/**
 * Reads the state of an instance in a classic load balancer (API reference, InstanceState). While
 * connections drain the state is {@code InService}; only the description shows that the instance is
 * leaving.
 */
final class ClassicStates {
  private static final String LEAVING = "deregistration currently in progress";
  private static final String LEFT = "not currently registered";
  private static final String ARRIVING = "registration is still in progress";
  private static final List<String> OTHER_CAUSES =
      List.of(
          ARRIVING,
          "transient error",
          "availability zone",
          "pending state",
          "stopped state",
          "terminated state");

  private ClassicStates() {}

  /** Empty for an instance that is reported although it is not registered. */
  static Optional<ObservedTarget> read(InstanceState reported) {
    String description = Strings.nullToEmpty(reported.description());
    if (has(description, LEFT)) {
      return Optional.empty();
    }
    String word = Strings.nullToEmpty(reported.state());
    State state = state(word, description);
    boolean known =
        state != State.OUT_OF_SERVICE || word.equals("OutOfService") || has(description, ARRIVING);
    return Optional.of(
        new ObservedTarget(
            new Target(
                reported.instanceId(),
                Membership.of(reported.instanceId()),
                state,
                description(word, description)),
            known));
  }

  /** An instance is also {@code OutOfService} if it is stopped, or its zone is switched off. */
  static boolean failsChecks(Target target) {
    return target.state() == State.OUT_OF_SERVICE
        && target.words().startsWith("OutOfService")
        && OTHER_CAUSES.stream().noneMatch(cause -> has(target.words(), cause));
  }

  private static State state(String word, String description) {
    if (has(description, LEAVING)) {
      return State.DRAINING;
    }
    return word.equals("InService") ? State.IN_SERVICE : State.OUT_OF_SERVICE;
  }

  private static String description(String word, String description) {
    return description.isEmpty() || description.equals("N/A") ? word : word + ": " + description;
  }

  private static boolean has(String description, String message) {
    return Ascii.toLowerCase(description).contains(message);
  }
}
