package io.ec2cluster.internal.role.transfer;

import io.ec2cluster.spi.StepContext;

/** How a primary that hands its role over makes the candidate do its part. */
interface CandidateCall {
  /** What happens on the candidate, in a sentence. */
  String described();

  /** Whether the candidate's agent has accepted: it takes the role only with the final position. */
  default boolean checksItself() {
    return false;
  }

  /** Called when the role record invites the candidate. */
  void onInvited(StepContext step) throws InterruptedException;

  /** Called when the role record offers the candidate the role. */
  default void onOffered(StepContext step) throws InterruptedException {}

  /** Waits until it is time to read the role record again. */
  default void pause(StepContext step) throws InterruptedException {
    step.time().sleep(RoleOffer.PAUSE);
  }

  /** Whether the candidate has given up. */
  boolean hasFailed();

  /** Throws the candidate's failure, if it has given up. */
  void requireNotFailed();

  /** Ends the call, and notes its failure. */
  void end(StepContext step) throws InterruptedException;
}
