package io.ec2cluster.internal.primary.transfer;

import io.ec2cluster.spi.Plan;
import io.ec2cluster.spi.StepContext;

/**
 * How a primary that hands its role over makes the candidate do its part: by its agent, by {@code
 * remote} or by hand.
 */
interface CandidateCall {
  /** For a candidate that has already taken the offer. */
  CandidateCall NONE = () -> "It is promoting itself";

  /** What happens on the candidate, in a sentence. */
  String described();

  /** Whether the call reaches the chosen node. Otherwise any replica may turn up. */
  default boolean isAddressed() {
    return true;
  }

  /** Whether the candidate's agent has accepted: it takes the role only with the final position. */
  default boolean checksItself() {
    return false;
  }

  /**
   * Adds what the call needs in a plan.
   *
   * @param offered whether an earlier run has already offered the role, so that none is invited
   */
  default void addTo(Plan.Builder plan, boolean offered) {}

  /** Called when the role record invites the candidate. */
  default void onInvited(StepContext step) throws InterruptedException {}

  /** Called when the role record offers the candidate the role. */
  default void onOffered(StepContext step) throws InterruptedException {}

  /** Waits until it is time to read the role record again. */
  default void pause(StepContext step) throws InterruptedException {
    step.time().sleep(RoleOffer.PAUSE);
  }

  /** Whether the candidate has given up. */
  default boolean hasFailed() {
    return false;
  }

  /** Throws the candidate's failure, if it has given up. */
  default void requireNotFailed() {}
}
