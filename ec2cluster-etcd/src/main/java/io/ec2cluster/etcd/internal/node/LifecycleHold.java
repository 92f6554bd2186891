package io.ec2cluster.etcd.internal.node;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.etcd.internal.group.LifecycleHooks;
import io.ec2cluster.etcd.internal.group.LifecycleHooks.Hook;
import io.ec2cluster.etcd.internal.group.LifecycleHooks.Transition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The hooks that hold this node in one transition. They are prolonged while the node needs more
 * time, and completed when it is done. A failure, most often a missing permission, is reported once
 * and tried again later. A hook that is never completed ends by itself, but late. For use by one
 * thread.
 */
public final class LifecycleHold {
  private static final Duration RETRY_DELAY = Duration.ofSeconds(30);

  private final LifecycleHooks hooks;
  private final Transition transition;
  private final Time time;
  private final Consumer<String> reporter;
  private final Map<Hook, Long> signs = new HashMap<>();
  private final Set<String> messages = new HashSet<>();
  private Optional<List<Hook>> open = Optional.empty();
  private Optional<Long> failed = Optional.empty();

  public LifecycleHold(
      LifecycleHooks hooks, Transition transition, Time time, Consumer<String> reporter) {
    this.hooks = hooks;
    this.transition = transition;
    this.time = time;
    this.reporter = reporter;
  }

  /**
   * Sends heartbeats: the first one at once, because it is not known how long the hook has held the
   * node, and the others early.
   */
  public void prolong() {
    for (Hook hook : open()) {
      Long last = signs.get(hook);
      boolean due = last == null || since(last).compareTo(hook.patience().dividedBy(3)) >= 0;
      if (due && tried(() -> hooks.prolong(hook))) {
        signs.put(hook, time.nanos());
      }
    }
  }

  /**
   * Completes the hooks that are not completed yet.
   *
   * @return whether none is left
   */
  public boolean release() {
    for (Hook hook : open()) {
      if (tried(() -> hooks.complete(hook))) {
        reporter.accept("completed the lifecycle hook " + hook.name());
        open = open.map(all -> all.stream().filter(other -> !other.equals(hook)).toList());
      }
    }
    return open.isPresent() && open.get().isEmpty();
  }

  private List<Hook> open() {
    if (open.isEmpty()) {
      List<Hook> found = new ArrayList<>();
      if (tried(() -> found.addAll(hooks.find(transition)))) {
        open = Optional.of(List.copyOf(found));
      }
    }
    return open.orElse(List.of());
  }

  private boolean tried(Runnable call) {
    if (failed.isPresent() && since(failed.get()).compareTo(RETRY_DELAY) < 0) {
      return false;
    }
    try {
      call.run();
      failed = Optional.empty();
      return true;
    } catch (EnvironmentException failure) {
      failed = Optional.of(time.nanos());
      // The service's id of the request differs each time.
      if (messages.add(String.valueOf(failure.getMessage()).replaceAll("request \\S+", ""))) {
        reporter.accept("a lifecycle hook waits longer: " + failure.getMessage());
      }
      return false;
    }
  }

  private Duration since(long nanos) {
    return Duration.ofNanos(time.nanos() - nanos);
  }
}
