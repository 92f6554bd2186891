package io.ec2cluster.spi;

import java.time.Duration;

/**
 * The applications' connections to this node's server, while that is a replica. After a change of
 * primary, an outdated DNS answer leads writers there, and a pool keeps a connection until it
 * breaks. Replication and backups are never disconnected, and a primary's clients only by {@link
 * #disconnectWaitingCommits}.
 *
 * <p>Each call is bounded, and throws an {@link io.ec2cluster.EnvironmentException} if the server
 * cannot be asked. One thread uses an instance.
 */
public interface ClientSessions {
  /** Disconnects the clients that are known to have tried a write, and returns how many. */
  int disconnectWriters() throws InterruptedException;

  /**
   * Disconnects the clients that have been connected for longer than this, unless they are in a
   * transaction.
   *
   * @return whether the server is a replica that had no such client left, in a transaction or not
   */
  boolean disconnectOlderThan(Duration age) throws InterruptedException;

  /**
   * Whether the engine keeps all clients away from this former primary, until {@link #open} is
   * called. It is a replica in every other respect, and gets no readers meanwhile. Asks no server.
   * False by default.
   */
  default boolean isClosed() {
    return false;
  }

  /** Lets clients in again. Called under the node's lock, once DNS has settled. */
  default void open() {}

  /**
   * On a primary that has lost both its replicas and the table: disconnects the clients whose
   * commits wait for a replica, without telling them of success. Returns how many; none by default.
   */
  default int disconnectWaitingCommits() throws InterruptedException {
    return 0;
  }
}
