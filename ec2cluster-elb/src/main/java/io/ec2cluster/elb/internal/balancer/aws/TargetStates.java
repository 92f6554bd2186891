package io.ec2cluster.elb.internal.balancer.aws;

import io.ec2cluster.elb.internal.balancer.Target.State;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.AdministrativeOverride;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetAdministrativeOverrideStateEnum;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetHealth;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetHealthDescription;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetHealthStateEnum;

/**
 * The meaning of a target's state (API reference, TargetHealth, AdministrativeOverride).
 *
 * @param state whether it gets requests
 * @param known whether the state is known; for {@code unavailable} it is not
 * @param description the load balancer's own description
 */
record TargetStates(State state, boolean known, String description) {
  static TargetStates read(TargetHealthDescription reported) {
    @Nullable TargetHealth health = reported.targetHealth();
    if (health == null || health.state() == null) {
      return new TargetStates(State.OUT_OF_SERVICE, false, "no state");
    }
    boolean shifted = isShifted(reported.administrativeOverride());
    boolean known =
        health.state() != TargetHealthStateEnum.UNAVAILABLE
            && health.state() != TargetHealthStateEnum.UNKNOWN_TO_SDK_VERSION;
    return new TargetStates(state(health.state(), shifted), known, description(health, shifted));
  }

  private static State state(TargetHealthStateEnum reported, boolean shifted) {
    return switch (reported) {
      case HEALTHY -> shifted ? State.OUT_OF_SERVICE : State.IN_SERVICE;
      case DRAINING, UNHEALTHY_DRAINING -> State.DRAINING;
      default -> State.OUT_OF_SERVICE;
    };
  }

  /** Whether requests are shifted away from the target's zone, even if it is healthy. */
  private static boolean isShifted(@Nullable AdministrativeOverride override) {
    return override != null
        && (override.state() == TargetAdministrativeOverrideStateEnum.ZONAL_SHIFT_ACTIVE
            || override.state()
                == TargetAdministrativeOverrideStateEnum.ZONAL_SHIFT_DELEGATED_TO_DNS);
  }

  private static String description(TargetHealth health, boolean shifted) {
    String reason =
        Stream.of(health.reasonAsString(), health.description())
            .filter(text -> text != null && !text.isEmpty())
            .collect(Collectors.joining(", "));
    return health.stateAsString()
        + (reason.isEmpty() ? "" : ": " + reason)
        + (shifted ? " (zonal shift)" : "");
  }
}
