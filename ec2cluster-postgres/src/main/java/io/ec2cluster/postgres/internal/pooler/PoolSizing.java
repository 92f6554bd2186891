package io.ec2cluster.postgres.internal.pooler;

import io.ec2cluster.postgres.internal.server.Server;
import java.time.Duration;
import java.util.Optional;

/**
 * Keeps this node's pools within the {@link ConnectionBudget}, and its {@link PoolerLabel} true. It
 * uses SET, because RELOAD makes older versions drop their TLS connections. Not thread-safe.
 */
final class PoolSizing {
  /**
   * A new pool shows in the primary's sessions, unless the primary is full or another cluster's.
   */
  private static final Duration QUIET = Duration.ofSeconds(10);

  private final Server server;
  private final PoolerFiles files;
  private Optional<AccessWatch.Reading> applied = Optional.empty();
  private long appliedAt;
  private int pools;

  PoolSizing(Server server) {
    this.server = server;
    this.files = new PoolerFiles(server);
  }

  /** Call this once PgBouncer has read the files of this reading. */
  void apply(AccessWatch.Reading reading) throws InterruptedException {
    long now = server.context().time().nanos();
    if (applied.equals(Optional.of(reading)) && now - appliedAt < QUIET.toNanos()) {
      return;
    }
    BuiltInPgBouncer pooler = BuiltInPgBouncer.own(server);
    pools = pooler.pools().size();
    PoolerLabel label = label(reading, pools);
    store(label);
    if (pooler.relabel(label) && reading.budget().isExceeded()) {
      // PgBouncer closes a surplus connection only when it is idle (janitor.c, check_pool_size).
      pooler.reconnect(reading.access().databases());
    }
    applied = Optional.of(reading);
    appliedAt = now;
  }

  /** Whether no client had opened a pool at the last look. */
  boolean isUnused() {
    return pools == 0;
  }

  /** Gives a pooler that has yet to start its first size. */
  void prepare(AccessWatch.Reading reading) {
    if (files.read(PoolerFiles.SIZE).isEmpty()) {
      store(label(reading, 0));
    }
  }

  /** An unused pooler may get all clients at once, after a change of primary. */
  private PoolerLabel label(AccessWatch.Reading reading, int inUse) {
    int expected = inUse > 0 ? inUse : reading.access().possiblePools();
    return new PoolerLabel(
        reading.budget().poolSize(server.settings().poolerSize(), expected), reading.source());
  }

  /** For the next start or RELOAD. */
  private void store(PoolerLabel label) {
    String text = PoolerConfig.of(label);
    if (!files.read(PoolerFiles.SIZE).equals(text)) {
      files.write(PoolerFiles.SIZE, text);
    }
  }
}
