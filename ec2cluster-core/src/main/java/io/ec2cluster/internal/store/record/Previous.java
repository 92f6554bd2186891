package io.ec2cluster.internal.store.record;

import java.util.Optional;

/**
 * The owner whose role is being taken over. It is kept until the new owner publishes, so that the
 * role can be given back.
 *
 * @param owner the previous owner
 * @param epoch its epoch
 * @param state the state of its record
 * @param position the final position, if it handed the role over; if the candidate disappears, the
 *     next node that takes the role must have reached this position too
 */
public record Previous(Owner owner, long epoch, RoleState state, Optional<String> position) {
  /** Validates the text. */
  public Previous {
    position.ifPresent(text -> RoleRecordChecks.check("previous position", text));
  }

  /** A previous owner that handed nothing over. */
  public Previous(Owner owner, long epoch, RoleState state) {
    this(owner, epoch, state, Optional.empty());
  }
}
