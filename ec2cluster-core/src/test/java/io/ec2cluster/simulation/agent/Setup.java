package io.ec2cluster.simulation.agent;

import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.config.Configuration;
import io.ec2cluster.config.ConfigurationScope;
import java.util.Map;

/**
 * The kind of cluster that is simulated.
 *
 * @param restarts whether systemd restarts a crashed server, as Redis's unit does
 * @param automatic whether {@code failover} is {@code automatic}, or else {@code off}
 * @param ownZones whether each node has an Availability Zone of its own
 */
record Setup(Storage storage, int nodes, boolean restarts, boolean automatic, boolean ownZones) {
  /** The setting {@code failover-lag}, in writes. */
  static final int LAG = 60;

  /** What a server does with a write before it confirms it. */
  enum Storage {
    /** It flushes its log, like Postgres. */
    LOG,
    /** It also waits for a replica, if there is one. */
    SYNCHRONOUS,
    /** It always waits for a replica. */
    STRICT,
    /** Nothing, like Redis with snapshots: a crash loses all writes since the last one. */
    SNAPSHOT,
    /** It appends it to a file that has no position, like Redis in the templates. */
    APPEND_ONLY
  }

  Setup(Storage storage, int nodes, boolean restarts) {
    this(storage, nodes, restarts, true, false);
  }

  /** A cluster with {@code failover: off}, whose role record is in the zone. */
  static Setup byHand(int nodes) {
    return new Setup(Storage.LOG, nodes, false, false, false);
  }

  Setup inOwnZones() {
    return new Setup(storage, nodes, restarts, automatic, true);
  }

  boolean isSynchronous() {
    return storage == Storage.SYNCHRONOUS || storage == Storage.STRICT;
  }

  boolean isLikeRedis() {
    return storage == Storage.SNAPSHOT || storage == Storage.APPEND_ONLY;
  }

  boolean isDurable() {
    return storage != Storage.SNAPSHOT;
  }

  ClusterSettings settings() {
    String text =
        """
        cluster: db
        state-dir: /nonexistent
        dns:
          zone-id: Z1
          primary-name: primary.db.example.com
          replica-name: replica.db.example.com
          target: local-ipv4
        agent: {listen: '0.0.0.0:8008', open-to-network: true}
        aws: {tag-role: true}
        failover: %s
        failover-lag: %dMiB
        rejoin: automatic
        synchronous: {%s}
        """
            .formatted(
                automatic ? "automatic" : "off",
                LAG,
                storage == Storage.LOG ? "replicas: 0" : "strict: " + (storage == Storage.STRICT));
    return Configuration.parse("config.yaml", text, ConfigurationScope.of(Map.of(), Map.of()))
        .cluster();
  }
}
