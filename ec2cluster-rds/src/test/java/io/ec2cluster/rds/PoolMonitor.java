package io.ec2cluster.rds;

import io.ec2cluster.rds.standin.StandInInstance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Polls a pool as readers do, every few seconds of the test's clock: the master or an available
 * replica has to be in it whenever a replica that stays has been available for longer than a poll
 * takes to notice.
 */
final class PoolMonitor {
  private static final Duration EVERY = Duration.ofSeconds(5);
  private static final Duration NOTICED = Duration.ofMinutes(2);
  private static final Duration LONGEST = Duration.ofHours(8);

  private final RdsFixture fixture;
  private final String name;
  private final int wanted;
  private final Map<String, Duration> availableSince = new TreeMap<>();
  private final List<String> unreadable = new ArrayList<>();

  PoolMonitor(RdsFixture fixture, String name, int wanted) {
    this.fixture = fixture;
    this.name = name;
    this.wanted = wanted;
  }

  PoolMonitor begin() {
    poll();
    return this;
  }

  /** The moments at which nobody could read. */
  List<String> unreadable() {
    return List.copyOf(unreadable);
  }

  private void poll() {
    Duration now = fixture.time().elapsed();
    List<String> available =
        fixture.account().instances().values().stream()
            .filter(instance -> instance.source().isPresent())
            .filter(instance -> instance.state().equals("available"))
            .map(StandInInstance::id)
            .toList();
    availableSince.keySet().retainAll(available);
    available.forEach(id -> availableSince.putIfAbsent(id, now));
    boolean couldRead =
        IntStream.rangeClosed(1, wanted)
            .mapToObj(i -> availableSince.get("s" + i))
            .anyMatch(since -> since != null && now.minus(since).compareTo(NOTICED) > 0);
    List<String> pool = fixture.pool(name);
    if (couldRead
        && !pool.contains("m1:fallback")
        && pool.stream().noneMatch(available::contains)) {
      unreadable.add(now + ": pool " + pool + ", available " + available);
    }
    if (now.compareTo(LONGEST) < 0) {
      fixture.time().after(EVERY, this::poll);
    }
  }
}
