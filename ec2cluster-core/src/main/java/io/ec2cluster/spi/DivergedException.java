package io.ec2cluster.spi;

import io.ec2cluster.RefusedException;

/**
 * A replica cannot {@linkplain EngineNode#follow follow} a primary, because it has data that the
 * primary lacks. With {@code failover: automatic} it is then stopped, and rejoins as a former
 * primary does. Exit code 3.
 */
public final class DivergedException extends RefusedException {
  private static final long serialVersionUID = 1L;

  /** Creates it with a message that says where both are, and what to do. */
  public DivergedException(String message) {
    super(message);
  }
}
