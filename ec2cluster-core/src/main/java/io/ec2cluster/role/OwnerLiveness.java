package io.ec2cluster.role;

import java.time.Instant;
import java.util.Optional;

/**
 * Finds out whether the owner of a role record can still be alive. It asks the back end and never
 * relies on whether the node answers over the network.
 */
public interface OwnerLiveness {
  /**
   * Checks the owner now. A failure to find out gives {@link OwnerLife#NOT_PROVEN} or an exception,
   * never a proof of death.
   *
   * @throws io.ec2cluster.EnvironmentException if the back end cannot be asked
   */
  OwnerLife lifeOf(Claim claim);

  /** What a role record says about its owner. */
  interface Claim {
    /** The cluster's name. */
    String cluster();

    /** The owner's instance id. */
    String ownerId();

    /** The AWS account, if there is one. */
    Optional<String> account();

    /** The region, if there is one. */
    Optional<String> region();

    /** When the owner claimed the role. */
    Instant claimedAt();
  }
}
