package io.ec2cluster.internal.primary.election;

import io.ec2cluster.internal.store.record.RoleRecord;
import java.util.Optional;

/**
 * Recognises the role record of another cluster, account or region. Such a record is never changed,
 * whatever the options.
 */
final class OwnershipCheck {
  private OwnershipCheck() {}

  /** Why a record does not belong to the candidate's cluster; empty if it does. */
  static Optional<String> reason(RoleRecord record, Candidate candidate) {
    if (!record.cluster().equals(candidate.cluster())) {
      return Optional.of(reason("cluster", record.cluster(), candidate.cluster()));
    }
    if (differ(record.account(), candidate.account())) {
      return Optional.of(
          reason("account", record.account().orElse(""), candidate.account().orElse("")));
    }
    if (differ(record.region(), candidate.region())) {
      return Optional.of(
          reason("region", record.region().orElse(""), candidate.region().orElse("")));
    }
    return Optional.empty();
  }

  private static boolean differ(Optional<String> one, Optional<String> other) {
    return one.isPresent() && other.isPresent() && !one.equals(other);
  }

  private static String reason(String what, String found, String expected) {
    return ("the role record belongs to %s '%s', this node to '%s': give the clusters different "
            + "primary names; nothing overrides this")
        .formatted(what, found, expected);
  }
}
