package io.ec2cluster.internal.store.config;

import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The one object of the store that changes. It holds whole versions, so a node needs one request.
 *
 * @param current empty until a version has been made current
 * @param rollout present while {@code config apply} runs, and after it was killed
 */
public record ConfigPointer(
    int format, String cluster, Optional<ConfigVersion> current, Optional<Rollout> rollout) {
  static final int FORMAT = 1;

  /**
   * A version that is on its way to the members.
   *
   * @param expires its command extends this; afterwards the members go back by themselves
   */
  public record Rollout(ConfigVersion candidate, Instant expires) {}

  /** That of an empty store. */
  static ConfigPointer none(String cluster) {
    return new ConfigPointer(FORMAT, cluster, Optional.empty(), Optional.empty());
  }

  /** The version that is being rolled out now. */
  public Optional<ConfigVersion> candidate(Instant now) {
    return rollout.filter(any -> now.isBefore(any.expires())).map(Rollout::candidate);
  }

  public ConfigPointer with(Optional<Rollout> next) {
    return new ConfigPointer(format, cluster, current, next);
  }

  public ConfigPointer withCurrent(ConfigVersion version) {
    return new ConfigPointer(format, cluster, Optional.of(version), Optional.empty());
  }

  boolean holdsSecret() {
    return Stream.concat(current.stream(), rollout.map(Rollout::candidate).stream())
        .anyMatch(ConfigVersion::holdsSecret);
  }
}
