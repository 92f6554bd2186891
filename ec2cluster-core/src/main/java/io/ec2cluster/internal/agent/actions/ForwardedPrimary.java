package io.ec2cluster.internal.agent.actions;

import io.ec2cluster.api.Primary;
import io.ec2cluster.internal.health.view.SeedDiscovery;
import io.ec2cluster.spi.ClusterAddress;
import io.ec2cluster.spi.Member;
import java.util.Optional;

/** The primary of the cluster to which this one forwards its clients. Never waits. Thread-safe. */
final class ForwardedPrimary {
  private final String engine;
  private final Runnable changed;
  private Optional<ClusterAddress> cluster = Optional.empty();
  private Optional<SeedDiscovery> discovery = Optional.empty();

  /**
   * Starts without a cluster to follow.
   *
   * @param changed called for each new primary
   */
  ForwardedPrimary(String engine, Runnable changed) {
    this.engine = engine;
    this.changed = changed;
  }

  /** Follows this cluster from now on, or none. Returns its primary, once that is known. */
  synchronized Optional<Member> of(Optional<ClusterAddress> other) {
    if (!other.equals(cluster)) {
      discovery.ifPresent(former -> former.tracker().stop());
      cluster = other;
      discovery = other.map(this::follow);
    }
    return discovery
        .flatMap(found -> found.tracker().primary())
        .map(primary -> new Member(primary.instanceId(), primary.host(), primary.port()));
  }

  /** Why the primary is not known. */
  synchronized Optional<String> problem() {
    return discovery.flatMap(SeedDiscovery::problem);
  }

  private SeedDiscovery follow(ClusterAddress other) {
    SeedDiscovery found = new SeedDiscovery(other, engine);
    found
        .tracker()
        .spawn(
            "forwarding",
            () -> {
              Optional<Primary> last = Optional.empty();
              while (true) {
                last = Optional.of(found.tracker().awaitOther(last));
                changed.run();
              }
            });
    return found;
  }
}
