package io.ec2cluster.internal.primary.failover;

import io.ec2cluster.internal.os.text.KebabCase;
import java.util.Optional;
import java.util.stream.Stream;

/** Why a primary was replaced. */
public enum TakeoverCause {
  SILENT("its heartbeats stopped"),
  CRASHED("the server crashed"),
  HUNG("the server did not answer"),
  DISK_STALLED("the server's disk stalled"),
  DISK_ERROR("the server could not write to its disk"),
  DAMAGED("the server's damaged files let nobody log in"),
  SHUTDOWN("the machine was shut down"),
  PROMOTION_FAILED("the promotion failed");

  private final String description;

  TakeoverCause(String message) {
    this.description = message;
  }

  /** The cause with this label; empty if a later version has written the label. */
  public static Optional<TakeoverCause> of(String label) {
    return Stream.of(values()).filter(cause -> cause.label().equals(label)).findFirst();
  }

  /** The word in records and in JSON. */
  public String label() {
    return KebabCase.ofConstant(this);
  }

  /** The cause in words, for people. */
  public String description() {
    return description;
  }
}
