package io.ec2cluster.internal.store.config;

import io.ec2cluster.internal.settings.ConfigChange;
import io.ec2cluster.internal.settings.ConfigurationFile;
import io.ec2cluster.internal.settings.syntax.Problems;
import java.time.Instant;
import java.util.Optional;

/**
 * One version of the cluster's configuration. It never changes.
 *
 * @param number 0 for what counts while the store has none
 * @param previous the version that was current before it
 * @param by who has applied it, as that machine says
 * @param text the file
 */
public record ConfigVersion(
    long number, Optional<Long> previous, Instant at, String by, String text) {
  /** Version 0. */
  public static ConfigVersion initial(String text) {
    return new ConfigVersion(0, Optional.empty(), Instant.EPOCH, "", text);
  }

  /** Whether one of its settings looks like a secret. */
  public boolean holdsSecret() {
    return ConfigChange.holdsSecret(ConfigurationFile.parse("version", text, new Problems()));
  }
}
