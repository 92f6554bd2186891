package io.ec2cluster.postgres.internal.jdbc;

import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.UsageException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/**
 * The clusters of a process, by the hosts in their URLs. One is followed even without connections,
 * because the members and the epoch that it has learned may be the only way to the primary.
 * Thread-safe.
 */
public final class FollowedClusters {
  private static final Duration TICK = Duration.ofSeconds(1);

  private final Map<String, Entry> clusters = new HashMap<>();

  private static final class Entry {
    final FollowedCluster cluster;
    int requests;

    /** Whether to go on without connections. A URL that never worked leaves no threads behind. */
    boolean kept;

    Entry(FollowedCluster cluster) {
      this.cluster = cluster;
    }
  }

  /** Makes a connection, and waits for a suitable server up to the login timeout. */
  public Connection connect(ClusterUrl url) throws SQLException {
    Entry entry = acquire(url.agents());
    boolean worked = false;
    try {
      Connection connection = new ServerSelection(entry.cluster, url).connect();
      worked = true;
      return connection;
    } catch (InterruptedException | InterruptedOperationException interrupt) {
      Thread.currentThread().interrupt();
      throw new SQLException(
          "the wait for a connection was interrupted", ClusterUrl.UNABLE_TO_CONNECT, interrupt);
    } finally {
      release(entry, worked);
    }
  }

  /** Has each cluster's threads end as soon as it has no connection. */
  public synchronized void closeUnused() {
    clusters.values().forEach(entry -> entry.kept = false);
  }

  private synchronized Entry acquire(String agents) throws SQLException {
    try {
      Entry entry = clusters.computeIfAbsent(agents, this::start);
      entry.requests++;
      return entry;
    } catch (UsageException wrong) {
      throw ClusterUrl.invalid("the URL is wrong: " + wrong.getMessage());
    }
  }

  private synchronized void release(Entry entry, boolean worked) {
    entry.requests--;
    entry.kept |= worked;
  }

  private Entry start(String agents) {
    Entry entry = new Entry(new FollowedCluster(agents));
    Session.spawn(
        "monitor",
        () -> {
          do {
            LockSupport.parkNanos(TICK.toNanos());
            entry.cluster.checkServers();
          } while (!retire(agents, entry));
          entry.cluster.close();
        });
    return entry;
  }

  /** A container interrupts the threads of an application that it has stopped. */
  private synchronized boolean retire(String agents, Entry entry) {
    entry.kept &= !Thread.interrupted();
    return !entry.kept
        && entry.requests == 0
        && entry.cluster.serversInUse().isEmpty()
        && clusters.remove(agents, entry);
  }
}
