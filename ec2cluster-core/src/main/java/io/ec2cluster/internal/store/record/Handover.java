package io.ec2cluster.internal.store.record;

import java.time.Instant;

/**
 * The offer of a primary that stopped cleanly.
 *
 * @param position the final position, in the engine's own form; a candidate is promoted only if it
 *     has reached it
 * @param candidate the instance id of the node that the role is offered to
 * @param deadline when the owner takes the offer back
 */
public record Handover(String position, String candidate, Instant deadline) {
  /** Validates the texts. */
  public Handover {
    RoleRecordChecks.check("handover position", position);
    RoleRecordChecks.check("handover candidate", candidate);
  }
}
