package io.ec2cluster.redis.internal.sentinel;

import io.ec2cluster.Time;
import io.ec2cluster.api.ClusterView;
import io.ec2cluster.api.Primary;
import io.ec2cluster.api.Replica;
import io.ec2cluster.redis.RedisSettings;
import io.ec2cluster.redis.internal.sentinel.Topology.Peer;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Turns the agent's view into topologies, and remembers the nodes of earlier ones. */
final class TopologyReader {
  /**
   * No replica serves readers during a failover. That is when ioredis and go-redis ask for the
   * other Sentinels, so a node stays listed for a while.
   */
  private static final Duration FORGET_AFTER = Duration.ofMinutes(2);

  private final ClusterView view;
  private final Time time;
  private final String name;
  private final String self;
  private final int port;
  private final Map<String, Sighting> byHost = new TreeMap<>();
  private Optional<Primary> lastPrimary = Optional.empty();

  private record Sighting(String instanceId, String host, long at) {}

  TopologyReader(OperationContext context, RedisSettings.Sentinel settings, ClusterView view) {
    this.view = view;
    this.time = context.time();
    this.name = settings.name().orElseGet(context::cluster);
    this.self = context.cloud().metadata().instanceId();
    this.port = settings.address().getPort();
  }

  /** The topology before the first reading. */
  Topology unknown() {
    return new Topology(name, self, port, Optional.empty(), Optional.empty(), List.of(), List.of());
  }

  Topology read() {
    Optional<Primary> primary = view.primary();
    lastPrimary = primary.or(() -> lastPrimary);
    // The primary may have changed between the two questions.
    String promoted = primary.map(Primary::instanceId).orElse("");
    List<Replica> replicas =
        view.replicas().stream().filter(replica -> !replica.instanceId().equals(promoted)).toList();
    return new Topology(name, self, port, primary, lastPrimary, replicas, peers(primary, replicas));
  }

  private List<Peer> peers(Optional<Primary> primary, List<Replica> replicas) {
    long now = time.nanos();
    Map<String, String> serving = new HashMap<>();
    replicas.forEach(replica -> serving.put(replica.host(), replica.instanceId()));
    primary.ifPresent(master -> serving.put(master.host(), master.instanceId()));
    serving.forEach((host, id) -> byHost.put(host, new Sighting(id, host, now)));
    byHost.values().removeIf(seen -> now - seen.at() > FORGET_AFTER.toNanos());
    return byHost.values().stream()
        .filter(seen -> !seen.instanceId().equals(self))
        .map(seen -> new Peer(seen.instanceId(), seen.host(), serving.containsKey(seen.host())))
        .toList();
  }
}
