package io.ec2cluster.internal.store.record;

import java.util.Optional;

/**
 * An invitation by the published primary to take over its role. It finds out whether a candidate is
 * there before anything is stopped.
 *
 * @param candidate the instance id of the invited node; empty if any replica may accept
 * @param acceptedBy the node that has accepted and waits for the offer
 */
public record Invitation(Optional<String> candidate, Optional<String> acceptedBy) {
  /** Validates the texts. */
  public Invitation {
    candidate.ifPresent(id -> RoleRecordChecks.check("invited candidate", id));
    acceptedBy.ifPresent(id -> RoleRecordChecks.check("accepting candidate", id));
  }

  /** Whether a node is invited and nobody has accepted yet. */
  public boolean isOpenTo(String instanceId) {
    return acceptedBy.isEmpty() && candidate.orElse(instanceId).equals(instanceId);
  }
}
