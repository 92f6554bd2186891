package io.ec2cluster.internal.agent.monitor;

import io.ec2cluster.internal.store.record.RoleRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Requests to read the role record now. Anybody may send one, and Route 53 limits the rate of
 * requests, so they are throttled. Thread-safe.
 */
final class ReadRequests {
  private static final Duration BETWEEN = Duration.ofSeconds(2);
  private static final Duration SAVED_UP = BETWEEN.multipliedBy(10);
  private static final int MOST_CALLS = 8;

  private Optional<String> waiting = Optional.empty();
  private boolean changed;

  /** The record that each call has found. Both the primary and a command on this node may call. */
  private final Map<String, RoleRecord> settled = new HashMap<>();

  /** When the next request may be admitted, by the monotonic clock. */
  private long free;

  ReadRequests(long now) {
    this.free = now - SAVED_UP.toNanos();
  }

  /**
   * Returns the record that has settled this call, if one has.
   *
   * @param call the text by which another node knows its call; empty from a command on this node
   */
  synchronized Optional<RoleRecord> add(String call) {
    if (call.isEmpty()) {
      changed = true;
    } else {
      waiting = Optional.of(call);
    }
    return Optional.ofNullable(settled.get(call));
  }

  synchronized boolean isWaiting() {
    return changed || waiting.isPresent();
  }

  /** The call that the record is to be read for now. */
  synchronized Optional<String> admit(long now) {
    if (now - free < 0) {
      return Optional.empty();
    }
    Optional<String> call = waiting.filter(text -> !settled.containsKey(text));
    waiting = Optional.empty();
    if (call.isEmpty() && changed) {
      changed = false;
      call = Optional.of("");
    }
    if (call.isPresent()) {
      free = now - Math.min(now - free, SAVED_UP.toNanos()) + BETWEEN.toNanos();
    }
    return call;
  }

  /**
   * Notes that a call has found work, and needs no further reading. The first call to find that
   * work does not count against the rate limit.
   */
  synchronized void settle(String call, RoleRecord found) {
    if (!call.isEmpty()) {
      if (!hasFound(found) || settled.size() == MOST_CALLS) {
        free -= hasFound(found) ? 0 : BETWEEN.toNanos();
        settled.clear();
      }
      settled.put(call, found);
    }
  }

  /** Whether somebody has called because of this write of the record. */
  synchronized boolean hasFound(RoleRecord record) {
    return settled.values().stream().anyMatch(found -> found.nonce().equals(record.nonce()));
  }
}
