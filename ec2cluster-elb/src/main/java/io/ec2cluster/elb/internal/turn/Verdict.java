package io.ec2cluster.elb.internal.turn;

import java.util.Optional;

/** The decision whether an instance may leave a load balancer. */
public sealed interface Verdict {
  /** Why it may not leave, as a message for users; empty if it may. */
  default Optional<String> reason() {
    return Optional.empty();
  }

  /** It may leave, if the ledger is still the one that was read. */
  record Go() implements Verdict {}

  /**
   * It may not leave now.
   *
   * @param words why, as a message for users
   */
  record Wait(String words) implements Verdict {
    @Override
    public Optional<String> reason() {
      return Optional.of(words);
    }
  }

  /**
   * It may never leave, with this floor and this fleet.
   *
   * @param words why, and what would allow it
   */
  record Never(String words) implements Verdict {
    @Override
    public Optional<String> reason() {
      return Optional.of(words);
    }
  }
}
