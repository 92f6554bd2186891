package io.ec2cluster.postgres.internal.pooler;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.ec2cluster.internal.os.threads.TimeLimit;
import io.ec2cluster.postgres.internal.server.Server;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Keeps this node's pools within the {@link ConnectionBudget}, and its {@link PoolerLabel} true. It
 * uses SET, because RELOAD makes older versions drop their TLS connections. Not thread-safe.
 */
final class PoolSizing {
  /** For how long the settings are taken to be as they were set. */
  private static final Duration QUIET = Duration.ofSeconds(10);

  private final Server server;
  private final PoolerFiles files;
  private Optional<Applied> applied = Optional.empty();
  private List<Pool> pools = List.of();
  private Optional<TimeLimit> pause = Optional.empty();
  private boolean shrunk;
  private Set<PoolerAccess.Login> oversized = Set.of();

  private record Applied(PoolerLabel label, PoolLimits limits, TimeLimit life) {}

  PoolSizing(Server server) {
    this.server = server;
    this.files = new PoolerFiles(server);
  }

  /**
   * Call this once PgBouncer has read the files of this reading.
   *
   * @param forwarded whether it leads to another server than the one that was read
   */
  void apply(AccessWatch.Reading reading, boolean forwarded) throws InterruptedException {
    BuiltInPgBouncer pooler = BuiltInPgBouncer.own(server);
    pools = pooler.pools();
    ConnectionBudget budget = forwarded ? reading.budget().forwarded() : reading.budget();
    PoolLimits limits = limits(budget, reading.access());
    PoolerLabel label = new PoolerLabel(limits.size(), reading.source());
    if (applied
        .filter(last -> last.label().equals(label) && last.limits().equals(limits))
        .filter(last -> !last.life().isOver())
        .isEmpty()) {
      store(label, limits);
      configure(pooler, label, limits, reading.budget().capacity());
      applied = Optional.of(new Applied(label, limits, quiet()));
    }
    closeSurplus(pooler, limits.size(), budget.isExceeded());
  }

  private void configure(
      BuiltInPgBouncer pooler, PoolerLabel label, PoolLimits limits, int capacity)
      throws InterruptedException {
    ConsoleTables.Row now = pooler.shownSettings();
    Map<String, String> next = new TreeMap<>(limits.settings());
    next.put(PoolerLabel.SETTING, label.text());
    // A pause needs its size only while it begins. One that has just ended may leave that behind.
    pause =
        BuiltInPgBouncer.isPausing(now) ? pause.or(() -> Optional.of(quiet())) : Optional.empty();
    if (pause.map(TimeLimit::isOver).orElse(true)) {
      next.put(PoolerConfig.POOL_SIZE, String.valueOf(label.size()));
    }
    int clients = new PoolerProcess(server).mostClients(capacity);
    if (clients < now.number(PoolerConfig.MOST_CLIENTS)) {
      next.put(PoolerConfig.MOST_CLIENTS, String.valueOf(clients));
    }
    pooler.change(now, next);
    shrunk |= label.size() < now.number(PoolerConfig.POOL_SIZE);
  }

  private TimeLimit quiet() {
    return TimeLimit.of(server.context().time(), QUIET, "");
  }

  /**
   * PgBouncer closes a surplus connection only when it is idle (janitor.c, check_pool_size), which
   * in a busy pool it never is. RECONNECT renews all of a database's, so it gets a round's grace.
   */
  private void closeSurplus(BuiltInPgBouncer pooler, int size, boolean urgent)
      throws InterruptedException {
    Set<PoolerAccess.Login> now =
        pools.stream()
            .filter(pool -> pool.busy() > size)
            .map(pool -> new PoolerAccess.Login(pool.database(), pool.user()))
            .collect(ImmutableSet.toImmutableSet());
    Set<PoolerAccess.Login> due = urgent ? now : Sets.intersection(now, oversized);
    if (shrunk && !due.isEmpty()) {
      pooler.reconnect(due.stream().map(PoolerAccess.Login::database).distinct().toList());
      shrunk = false;
    }
    oversized = now;
  }

  /** Whether no client had opened a pool at the last look. */
  boolean isUnused() {
    return pools.isEmpty();
  }

  /** Gives a pooler that has yet to start its first limits. */
  void prepare(AccessWatch.Reading reading) {
    if (files.read(PoolerFiles.SIZE).isEmpty()) {
      PoolLimits limits = limits(reading.budget(), reading.access());
      store(new PoolerLabel(limits.size(), reading.source()), limits);
    }
  }

  /** An unused pooler may get all clients at once, after a change of primary. */
  private PoolLimits limits(ConnectionBudget budget, PoolerAccess access) {
    int expected = isUnused() ? access.possiblePools() : pools.size();
    return budget.limits(pools, server.settings().poolerSize(), expected);
  }

  /** For the next start or RELOAD. */
  private void store(PoolerLabel label, PoolLimits limits) {
    String text = PoolerConfig.of(label, limits);
    if (!files.read(PoolerFiles.SIZE).equals(text)) {
      files.write(PoolerFiles.SIZE, text);
    }
  }
}
