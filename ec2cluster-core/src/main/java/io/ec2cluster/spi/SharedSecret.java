package io.ec2cluster.spi;

import io.ec2cluster.config.Secret;
import java.util.Optional;

/**
 * A secret that gets its value from the first node that needs it. Each call takes a few seconds at
 * most, and can be interrupted. It throws a {@link io.ec2cluster.UsageException} if it is not
 * allowed, and an {@link io.ec2cluster.EnvironmentException} if the back end cannot be asked now.
 */
public interface SharedSecret {
  /** The value; empty if the back end says that there is none. */
  Optional<Secret> find();

  /** Proposes the first value. Of several proposals one wins, and {@link #find} tells which. */
  void propose(Secret value);
}
