package io.ec2cluster.internal.agent.failover;

import com.google.common.collect.EvictingQueue;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.internal.agent.monitor.Samples;
import io.ec2cluster.internal.agent.rules.NodeSnapshot;
import io.ec2cluster.internal.agent.rules.ServerState;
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
  private final Runnable onFailure;
  private final EvictingQueue<Heartbeat> last = EvictingQueue.create(REMEMBERED);
  private Optional<Long> answered = Optional.empty();
  private Optional<SeenHeartbeat> ofAnother = Optional.empty();
  private long changed;

  /** When the last call that was answered began. A write that it did not show came later. */
  private Optional<Long> asked = Optional.empty();

  /** When this node's server last answered as the primary, in its present term. */
  private Optional<Long> served = Optional.empty();

  private List<String> inherited = List.of();

  /**
   * A write of the heartbeat lease.
   *
   * @param served a moment until which its writer's server is known to have served
   */
  record SeenHeartbeat(Heartbeat heartbeat, Optional<Long> served) {}

  RecentHeartbeats(TableHeartbeatStore store, Samples samples, Time time, Runnable onFailure) {
    this.onFailure = onFailure;
    this.store = store;
    this.samples = samples;
    this.time = time;
  }

  @Override
  public Optional<Heartbeat> read() {
    long begun = time.nanos();
    return remember(timed(store::read), begun);
  }

  @Override
  public Optional<Heartbeat> replace(Heartbeat seen, Heartbeat next) {
    long begun = time.nanos();
    Heartbeat sent = dated(seen, next, begun);
    Optional<Heartbeat> answer = timed(() -> store.replace(seen, sent));
    Samples.Counters counters = samples.counters();
    (next.isStoredAs(answer) ? counters.heartbeats : counters.failedHeartbeats).incrementAndGet();
    return remember(answer, begun);
  }

  /** Tells a successor when the time without writes has begun at the earliest. */
  private synchronized Heartbeat dated(Heartbeat seen, Heartbeat next, long now) {
    if (!seen.isHeldBy(samples.self()) || seen.token() != next.token()) {
      served = Optional.empty();
      return next;
    }
    served =
        samples
            .server()
            .filter(server -> server.state() == ServerState.PRIMARY)
            .map(NodeSnapshot.Server::begun)
            .or(() -> served);
    return served.map(then -> next.withServedAgo(Duration.ofNanos(now - then))).orElse(next);
  }

  @Override
  public boolean holdsRole() {
    return store.holdsRole();
  }

  private Optional<Heartbeat> timed(Supplier<Optional<Heartbeat>> call) {
    try {
      Optional<Heartbeat> answer = calls.within(TIMEOUT, call);
      problem = store.problem();
      problem.ifPresent(any -> onFailure.run());
      return answer;
    } catch (EnvironmentException late) {
      problem = Optional.of(String.valueOf(late.getMessage()));
      onFailure.run();
      return Optional.empty();
    }
  }

  /** Why the last call was not answered; empty if it was. */
  Optional<String> problem() {
    return problem;
  }

  private synchronized Optional<Heartbeat> remember(Optional<Heartbeat> answer, long begun) {
    answered = answer.isPresent() ? Optional.of(time.nanos()) : answered;
    if (answer.isPresent() && last.stream().noneMatch(answer.get()::isSameWrite)) {
      var _ = last.add(answer.get());
      changed = time.nanos();
      if (!answer.get().isHeldBy(samples.self())) {
        Optional<Long> until =
            asked.flatMap(then -> answer.get().servedAgo().map(age -> then - age.toNanos()));
        ofAnother = Optional.of(new SeenHeartbeat(answer.get(), until));
      }
    }
    asked = answer.isPresent() ? Optional.of(begun) : asked;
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
