package io.ec2cluster.internal.health.status;

import io.ec2cluster.doctor.HealthCheck;
import io.ec2cluster.doctor.HealthFinding;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/** Sorts findings into the lists and the exit code of {@code status}. */
record HealthSummary(List<HealthFinding> findings) {

  /** Puts the problems first. */
  HealthSummary {
    findings =
        findings.stream()
            .distinct()
            .sorted(Comparator.comparing(HealthFinding::severity).reversed())
            .toList();
  }

  List<String> contradictions() {
    return messages(HealthSummary::isContradiction);
  }

  /** A missing primary is not among them, because the verdict reports it. */
  List<String> problems() {
    return messages(
        one -> one.isProblem() && !isContradiction(one) && !one.is(HealthCheck.NO_PRIMARY));
  }

  List<String> notices() {
    return messages(one -> !one.isProblem());
  }

  int exitCode() {
    if (!contradictions().isEmpty()) {
      return StatusQuery.CONTRADICTION;
    }
    if (findings.stream().anyMatch(one -> one.is(HealthCheck.NO_PRIMARY))) {
      return StatusQuery.NO_PRIMARY;
    }
    return problems().isEmpty() ? StatusQuery.HEALTHY : StatusQuery.DEGRADED;
  }

  private static boolean isContradiction(HealthFinding finding) {
    return finding.is(HealthCheck.UNEXPECTED_PRIMARY) || finding.is(HealthCheck.PRIMARY_NAME_WRONG);
  }

  private List<String> messages(Predicate<HealthFinding> wanted) {
    return findings.stream().filter(wanted).map(HealthFinding::message).toList();
  }
}
