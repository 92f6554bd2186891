package io.ec2cluster.internal.agent.monitor;

import io.ec2cluster.internal.agent.common.Health;
import io.ec2cluster.internal.agent.common.WakeUpSignal;
import io.ec2cluster.internal.role.transfer.CandidateTask;
import io.ec2cluster.role.RoleView;
import java.time.Duration;
import java.util.Optional;

/**
 * The calls to this agent: from a primary that hands its role over, or from a command that has
 * changed something on this node. Anybody may call, because only the role record says what is done.
 * Thread-safe.
 */
public final class HandoverCalls {
  /** The account's requests to Route 53 are limited, so calls that lead to nothing are too. */
  private static final Duration BETWEEN_CALLS = Duration.ofSeconds(2);

  private static final Duration SAVED_UP = BETWEEN_CALLS.multipliedBy(10);

  private final String self;
  private final WakeUpSignal bell;
  private Optional<String> waiting = Optional.empty();
  private boolean changed;
  private Optional<Call> open = Optional.empty();
  private Optional<FinishedCall> ended = Optional.empty();

  /** From when on a call is admitted, by the monotonic clock. */
  private long free;

  /**
   * A call that the role record confirms.
   *
   * @param read when the reading ended
   */
  public record Call(String id, RoleView view, long read) {}

  private record FinishedCall(String id, Health result) {}

  public HandoverCalls(Samples samples, long now) {
    this.self = samples.self();
    this.bell = samples.recordSampler();
    this.free = now - SAVED_UP.toNanos();
  }

  /** Whether a call has not been admitted yet. */
  synchronized boolean isWaiting() {
    return changed || waiting.isPresent();
  }

  /**
   * Takes a call.
   *
   * @param id the text by which a primary knows its call; empty from a command on this node
   * @return how this call has ended, if it has
   */
  public synchronized Optional<Health> wake(String id) {
    if (id.isEmpty()) {
      changed = true;
    } else {
      waiting = Optional.of(id);
    }
    bell.raise();
    return result(id);
  }

  private Optional<Health> result(String id) {
    return ended.filter(last -> last.id().equals(id)).map(FinishedCall::result);
  }

  /** The call that the record is to be read for now. */
  synchronized Optional<String> admit(long now) {
    if (now - free < 0) {
      return Optional.empty();
    }
    Optional<String> call =
        waiting.filter(id -> result(id).isEmpty() && !open.map(Call::id).equals(Optional.of(id)));
    waiting = Optional.empty();
    if (call.isEmpty() && changed) {
      changed = false;
      call = Optional.of("");
    }
    if (call.isPresent()) {
      free = now - Math.min(now - free, SAVED_UP.toNanos()) + BETWEEN_CALLS.toNanos();
    }
    return call;
  }

  /** A reading that shows nothing to do may be out of date, so it does not end the call. */
  synchronized void onRecord(Optional<String> call, RoleView view, long now) {
    open =
        call.filter(id -> !id.isEmpty())
            .or(() -> open.map(Call::id))
            .filter(any -> CandidateTask.of(view.record(), self) != CandidateTask.NONE)
            .map(id -> new Call(id, view, now));
  }

  /** The call that waits for its answer. */
  public synchronized Optional<Call> open() {
    return open;
  }

  /** Answers a call. One that was worth it does not count against the limit. */
  public synchronized void end(Call call, Health result) {
    if (result.yes() && result(call.id()).isEmpty()) {
      free -= BETWEEN_CALLS.toNanos();
    }
    ended = Optional.of(new FinishedCall(call.id(), result));
    open = open.filter(next -> !next.id().equals(call.id()));
  }
}
