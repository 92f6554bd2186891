package io.ec2cluster.internal.health.status;

import io.ec2cluster.doctor.HealthCheck;
import io.ec2cluster.doctor.HealthFinding;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.store.record.Handover;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.internal.store.record.RoleView;
import io.ec2cluster.role.StatusReport.MemberStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Sorts findings into the lists, the exit code and the verdict of {@code status}. */
public record StatusVerdict(List<HealthFinding> findings) {
  /** The exit codes, of which the first is that of a healthy cluster. */
  public static final int HEALTHY = 0;

  public static final int DEGRADED = 10;
  public static final int NO_PRIMARY = 11;
  public static final int CONTRADICTION = 12;

  /** Puts the problems first. */
  public StatusVerdict {
    findings =
        findings.stream()
            .distinct()
            .sorted(Comparator.comparing(HealthFinding::severity).reversed())
            .toList();
  }

  List<String> contradictions() {
    return messages(StatusVerdict::isContradiction);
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
      return CONTRADICTION;
    }
    if (findings.stream().anyMatch(one -> one.is(HealthCheck.NO_PRIMARY))) {
      return NO_PRIMARY;
    }
    return problems().isEmpty() ? HEALTHY : DEGRADED;
  }

  /** Whether the servers or DNS disagree about which node is the primary. */
  public static boolean isContradiction(HealthFinding finding) {
    return finding.is(HealthCheck.UNEXPECTED_PRIMARY) || finding.is(HealthCheck.PRIMARY_NAME_WRONG);
  }

  private List<String> messages(Predicate<HealthFinding> wanted) {
    return findings.stream().filter(wanted).map(HealthFinding::message).toList();
  }

  static Optional<HealthFinding> noPrimary(RoleView view) {
    return view.record().filter(RolePhase::isPublished).isPresent()
        ? Optional.empty()
        : Optional.of(HealthCheck.NO_PRIMARY.saying(verdict(NO_PRIMARY, view.record(), List.of())));
  }

  static String verdict(int code, Optional<RoleRecord> record, List<MemberStatus> members) {
    return switch (code) {
      case HEALTHY -> "healthy";
      case DEGRADED ->
          StatusQuery.isOwnerSilent(members)
              ? "degraded: the primary does not answer; see the problems above"
              : "degraded: see the problems above";
      case NO_PRIMARY ->
          "no published primary: "
              + record
                  .flatMap(StatusVerdict::whyNoPrimary)
                  .orElse("run 'ec2cluster init' on a node to create the cluster");
      default ->
          "contradiction: the servers or DNS disagree about which node is the primary; see above";
    };
  }

  /** Empty if the cluster has never had a primary, and no node is about to become it. */
  private static Optional<String> whyNoPrimary(RoleRecord record) {
    String owner = record.owner().instanceId();
    if (RolePhase.isClaimed(record)) {
      return Optional.of(
          "%s is becoming the primary. If that was interrupted, run 'ec2cluster promote' there, or 'ec2cluster init' if it was no replica"
              .formatted(owner));
    }
    if (RolePhase.OFFERED.matches(record)) {
      return Optional.of(
          "%1$s is handing over to %2$s. If that was interrupted, run 'ec2cluster init' on %1$s to cancel it, or 'ec2cluster promote' on %2$s"
              .formatted(owner, record.handover().map(Handover::candidate).orElse("a replica")));
    }
    return record.everPublished()
        ? Optional.of(
            RolePhase.unfinishedRestore(record)
                .orElse(
                    "%s has resigned. Run 'ec2cluster init' there, or 'ec2cluster promote' on a replica"
                        .formatted(owner)))
        : Optional.empty();
  }
}
