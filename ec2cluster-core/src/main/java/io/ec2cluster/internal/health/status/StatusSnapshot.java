package io.ec2cluster.internal.health.status;

import com.google.common.collect.ImmutableSet;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.role.StatusReport;
import java.util.Optional;
import java.util.Set;

/**
 * What {@code status} has found out.
 *
 * @param report its answer
 * @param exitCode one of those of {@link StatusVerdict}
 * @param record the role record
 * @param followers the replicas that follow the published primary, as far as known
 */
public record StatusSnapshot(
    StatusReport report, int exitCode, Optional<RoleRecord> record, Set<String> followers) {
  /** Copies the followers. A primary that does not answer is not known to have any. */
  public StatusSnapshot {
    followers =
        StatusQuery.isOwnerSilent(report.members())
            ? ImmutableSet.of()
            : ImmutableSet.copyOf(followers);
  }

  /** Whether the server of the node that the role record names does not answer. */
  public boolean isOwnerSilent() {
    return StatusQuery.isOwnerSilent(report.members());
  }
}
