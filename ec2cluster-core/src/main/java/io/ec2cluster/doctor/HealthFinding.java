package io.ec2cluster.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A health check that has failed.
 *
 * @param check the id of a {@link HealthCheck}, perhaps of one that only a newer node knows
 * @param severity that of the check
 * @param message what was found, on which node, and what to do in this case
 * @param remedy what usually helps when this check fails
 * @param instance the replica that a check of replicas has failed for
 */
public record HealthFinding(
    String check,
    HealthCheck.Severity severity,
    String message,
    String remedy,
    Optional<String> instance) {

  /** Names the results of an inspection by their verdicts, and leaves out those that are fine. */
  public static List<HealthFinding> of(
      List<Finding> findings, HealthCheck problem, HealthCheck warning) {
    List<HealthFinding> named = new ArrayList<>();
    for (Finding finding : findings) {
      String message = finding.found() + (finding.fix().isEmpty() ? "" : ": " + finding.fix());
      switch (finding.verdict()) {
        case PROBLEM -> named.add(problem.saying(message));
        case WARNING -> named.add(warning.saying(message));
        case NOT_CHECKED -> named.add(HealthCheck.NOT_CHECKED.saying(message));
        case OK -> {}
      }
    }
    return List.copyOf(named);
  }

  /** Whether it is a finding of this check. */
  public boolean is(HealthCheck other) {
    return check.equals(other.id());
  }

  /** Whether it makes the cluster unhealthy. */
  public boolean isProblem() {
    return severity == HealthCheck.Severity.PROBLEM;
  }

  /** A copy with another message. */
  public HealthFinding withMessage(String text) {
    return new HealthFinding(check, severity, text, remedy, instance);
  }

  /** A copy that names its replica. */
  public HealthFinding about(String instanceId) {
    return new HealthFinding(check, severity, message, remedy, Optional.of(instanceId));
  }
}
