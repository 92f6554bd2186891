package io.ec2cluster.internal.store;

import io.ec2cluster.internal.store.record.Owner;
import io.ec2cluster.spi.Member;
import io.ec2cluster.spi.PrimaryLocation;

/** Turns the other descriptions of a node into a {@link Member}. */
public final class Members {
  private Members() {}

  public static Member of(Owner owner) {
    return new Member(owner.instanceId(), owner.address(), owner.port());
  }

  public static Member of(PrimaryLocation primary) {
    return new Member(primary.instanceId(), primary.address(), primary.port());
  }
}
