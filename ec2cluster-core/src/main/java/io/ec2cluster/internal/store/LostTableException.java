package io.ec2cluster.internal.store;

import io.ec2cluster.EnvironmentException;

/** The table that the role record was moved to does not have it, or only an old copy of it. */
public final class LostTableException extends EnvironmentException {
  private static final long serialVersionUID = 1L;

  private final boolean gone;

  LostTableException(boolean gone, String message) {
    super(message);
    this.gone = gone;
  }

  /** Whether there is no old copy either. */
  public boolean isGone() {
    return gone;
  }
}
