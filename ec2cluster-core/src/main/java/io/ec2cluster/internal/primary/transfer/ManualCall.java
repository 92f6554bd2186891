package io.ec2cluster.internal.primary.transfer;

/** A candidate that nobody calls: a person starts {@code promote --await-offer} there. */
record ManualCall(String instructions) implements CandidateCall {
  @Override
  public String described() {
    return instructions;
  }

  @Override
  public boolean isAddressed() {
    return false;
  }
}
