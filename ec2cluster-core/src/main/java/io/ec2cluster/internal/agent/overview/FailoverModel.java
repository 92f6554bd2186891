package io.ec2cluster.internal.agent.overview;

import io.ec2cluster.internal.health.status.FailoverReport;
import io.ec2cluster.internal.health.status.StatusSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Who would take over, as {@code failover show} says it.
 *
 * @param answer in a few words
 * @param reasons the verdict, and what keeps single replicas from taking over
 */
record FailoverModel(Severity level, String answer, List<Advice> reasons) {
  static FailoverModel of(ClusterCollector.Snapshot known) {
    Optional<String> failure = known.failover().failure();
    if (failure.isPresent()) {
      return new FailoverModel(
          Severity.UNKNOWN, "Not known", List.of(Advice.of("", failure.get())));
    }
    Optional<String> primary =
        known
            .status()
            .status()
            .flatMap(StatusSnapshot::record)
            .map(record -> record.owner().instanceId());
    // The two answers come at different times, and may be about different primaries.
    return known
        .failover()
        .status()
        .filter(report -> report.next().isEmpty() || report.holder().equals(primary))
        .map(FailoverModel::of)
        .orElse(new FailoverModel(Severity.UNKNOWN, "Not known yet", List.of()));
  }

  private static FailoverModel of(FailoverReport report) {
    // The heading and the answer have said how it begins.
    String verdict =
        report.verdict().replaceFirst("^(nobody would take over:|if \\S+ \\S+ died,) ", "");
    List<Advice> reasons = new ArrayList<>(List.of(Advice.of("", verdict)));
    report.status().excluded().forEach((member, why) -> reasons.add(Advice.of(member, why)));
    return report
        .next()
        .filter(any -> report.mode().equals("automatic"))
        .map(next -> new FailoverModel(Severity.GOOD, "A replica takes over", reasons))
        .orElse(new FailoverModel(Severity.WARNING, "No replica stands by", reasons));
  }
}
