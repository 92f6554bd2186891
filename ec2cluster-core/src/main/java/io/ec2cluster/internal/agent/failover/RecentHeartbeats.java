package io.ec2cluster.internal.agent.failover;

import com.google.common.collect.EvictingQueue;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.os.threads.TimeLimiter;
import io.ec2cluster.internal.primary.failover.Heartbeat;
import io.ec2cluster.internal.primary.failover.HeartbeatStore;
import io.ec2cluster.internal.primary.failover.TableHeartbeatStore;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Remembers the last heartbeats that this node has read or written. Their nonces authenticate a
 * primary that asks for a promise, because strangers cannot read the store. Thread-safe as far as
 * its store is.
 */
final class RecentHeartbeats implements HeartbeatStore {
  /** Several heartbeats are kept, because a candidate may not have seen the primary's last one. */
  private static final int REMEMBERED = 4;

  /** A little more than the store allows itself. */
  private static final Duration TIMEOUT = Duration.ofMillis(1500);

  private final TimeLimiter calls = new TimeLimiter();
  private volatile Optional<String> problem = Optional.empty();
  private final TableHeartbeatStore store;
  private final Samples samples;
  private final Time time;
  private final EvictingQueue<Heartbeat> last = EvictingQueue.create(REMEMBERED);
  private Optional<Long> answered = Optional.empty();
  private Optional<SeenHeartbeat> ofAnother = Optional.empty();
  private long changed;
  private List<String> inherited = List.of();

  /** A write of the heartbeat lease, and when this node first saw it. */
  record SeenHeartbeat(Heartbeat heartbeat, long at) {}

  RecentHeartbeats(TableHeartbeatStore store, Samples samples, Time time) {
    this.store = store;
    this.samples = samples;
    this.time = time;
  }

  @Override
  public Optional<Heartbeat> read() {
    return remember(timed(store::read));
  }

  @Override
  public Optional<Heartbeat> replace(Heartbeat seen, Heartbeat next) {
    Optional<Heartbeat> answer = timed(() -> store.replace(seen, next));
    Samples.Counters counters = samples.counters();
    (next.isStoredAs(answer) ? counters.heartbeats : counters.failedHeartbeats).incrementAndGet();
    return remember(answer);
  }

  @Override
  public boolean holdsRole() {
    return store.holdsRole();
  }

  private Optional<Heartbeat> timed(Supplier<Optional<Heartbeat>> call) {
    try {
      Optional<Heartbeat> answer = calls.within(TIMEOUT, call);
      problem = store.problem();
      return answer;
    } catch (EnvironmentException late) {
      problem = Optional.of(String.valueOf(late.getMessage()));
      return Optional.empty();
    }
  }

  /** Why the last call was not answered; empty if it was. */
  Optional<String> problem() {
    return problem;
  }

  private synchronized Optional<Heartbeat> remember(Optional<Heartbeat> answer) {
    answered = answer.isPresent() ? Optional.of(time.nanos()) : answered;
    if (answer.isPresent() && last.stream().noneMatch(answer.get()::isSameWrite)) {
      boolean unused = last.add(answer.get());
      changed = time.nanos();
      if (!answer.get().isHeldBy(samples.self())) {
        ofAnother = Optional.of(new SeenHeartbeat(answer.get(), changed));
      }
    }
    return answer;
  }

  /** When the store last answered. */
  synchronized Optional<Long> answered() {
    return answered;
  }

  /** When the last heartbeat was first seen. */
  synchronized long changed() {
    return changed;
  }

  /** The last write of the heartbeat lease whose holder is not this node. */
  synchronized Optional<SeenHeartbeat> lastOfAnother() {
    return ofAnother;
  }

  /** The last heartbeat that this node has read or written. */
  synchronized Optional<Heartbeat> last() {
    return last.stream().reduce((earlier, later) -> later);
  }

  /** The nonces of the last heartbeats. */
  synchronized List<String> nonces() {
    return last.isEmpty() ? inherited : last.stream().map(Heartbeat::nonce).toList();
  }

  /** The last agent's {@link #nonces}, which serve until the store answers. */
  synchronized void inherit(List<String> nonces) {
    inherited = nonces;
  }

  /** The last heartbeat with one of these nonces. */
  synchronized Optional<Heartbeat> find(Collection<String> nonces) {
    return last.stream()
        .filter(known -> nonces.contains(known.nonce()))
        .reduce((earlier, later) -> later);
  }
}
