package io.ec2cluster.internal.primary.failover;

import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Position;
import io.ec2cluster.spi.Standing;
import java.util.Optional;

/** What engines answer. */
public final class Standings {
  private Standings() {}

  public static Standing of(Role role, Position position, Optional<String> unfit) {
    return new Standing(
        Standing.Answer.YES,
        Optional.of(role),
        Optional.of("data-1"),
        Optional.of(position),
        Optional.empty(),
        unfit,
        "in memory");
  }

  public static Standing replicaAt(long offset) {
    return of(Role.REPLICA, at(offset), Optional.empty());
  }

  public static Standing primaryAt(long offset) {
    return of(Role.PRIMARY, at(offset), Optional.empty());
  }

  /** A position on the first timeline. */
  public static Position at(long offset) {
    return new Position(1, offset, "1:" + offset);
  }
}
