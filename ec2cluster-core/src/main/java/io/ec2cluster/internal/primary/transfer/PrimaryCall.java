package io.ec2cluster.internal.primary.transfer;

import io.ec2cluster.role.HandoverOptions;
import io.ec2cluster.spi.Step;

/** How another machine makes the primary hand over: by a request, or by {@code remote}. */
public interface PrimaryCall {
  /**
   * Warns of what the handover would lose, or refuses it. A failed question stops nothing, because
   * the primary checks again.
   */
  void checkLosses(HandoverOptions options);

  /** The step that ends when the primary has handed over. */
  Step handingOver(String name, HandoverOptions options);
}
