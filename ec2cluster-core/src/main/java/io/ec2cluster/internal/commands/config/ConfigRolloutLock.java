package io.ec2cluster.internal.commands.config;

import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.Time;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import io.ec2cluster.internal.store.config.ConfigPointer;
import io.ec2cluster.internal.store.config.ConfigPointer.Rollout;
import io.ec2cluster.internal.store.config.ConfigStore;
import io.ec2cluster.internal.store.config.ConfigVersion;
import io.ec2cluster.spi.StepContext;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * One command's hold on the store. It ends by itself unless it is renewed, and every write names
 * the pointer that it replaces, so of two commands only one makes its version current. Thread-safe.
 */
final class ConfigRolloutLock {
  static final Duration LIFE = Duration.ofSeconds(30);
  private static final Duration RENEW_INTERVAL = Duration.ofSeconds(5);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

  private final ConfigStore store;
  private final Time time;
  private volatile Optional<ConfigVersion> version = Optional.empty();
  private volatile Optional<Thread> renewer = Optional.empty();
  private volatile Optional<ConfigPointer> written = Optional.empty();

  ConfigRolloutLock(ConfigStore store, Time time) {
    this.store = store.within(CALL_TIMEOUT);
    this.time = time;
  }

  /** The version that is being rolled out, once it has a number. */
  Optional<ConfigVersion> version() {
    return version;
  }

  /**
   * Begins the rollout of a new version.
   *
   * @param base the version that the new one was compared with
   * @param stored stores the new version; called once no other command is at work
   */
  void take(Optional<ConfigVersion> base, Supplier<ConfigVersion> stored, StepContext step)
      throws InterruptedException {
    ConfigStore.Seen seen = awaitFree(step);
    if (!seen.pointer().current().equals(base)) {
      throw new RefusedException(
          "another command has just changed the configuration: see 'ec2cluster config history', then run this again");
    }
    ConfigVersion candidate = stored.get();
    version = Optional.of(candidate);
    written =
        store.replace(seen, seen.pointer().with(rollout(candidate))).map(ConfigStore.Seen::pointer);
    if (written.isEmpty()) {
      throw new RefusedException(
          "another 'config apply' has just begun: wait for its end, then run this again");
    }
  }

  /** A reservation that is not renewed is that of a command that was killed. */
  private ConfigStore.Seen awaitFree(StepContext step) throws InterruptedException {
    ConfigStore.Seen first = store.read();
    ConfigStore.Seen seen = first;
    long end = time.nanos() + LIFE.plus(RENEW_INTERVAL).toNanos();
    while (seen.pointer().candidate(time.now()).isPresent() && time.nanos() - end < 0) {
      ConfigVersion other = seen.pointer().rollout().orElseThrow().candidate();
      if (!seen.equals(first)) {
        throw new RefusedException(
            "%s is applying version %d: wait for its end, then run this again"
                .formatted(other.by(), other.number()));
      }
      step.progress("waiting to see whether %s is still at work".formatted(other.by()));
      time.sleep(Duration.ofSeconds(1));
      seen = store.read();
    }
    return seen;
  }

  private Optional<Rollout> rollout(ConfigVersion candidate) {
    return Optional.of(new Rollout(candidate, time.now().plus(LIFE)));
  }

  /** Renews it in the background, until {@link #stopRenewing}. */
  void keep() {
    Thread thread = DaemonThreads.factory("config-apply").newThread(this::renewRepeatedly);
    renewer = Optional.of(thread);
    thread.start();
  }

  void stopRenewing() {
    renewer.ifPresent(Thread::interrupt);
    renewer = Optional.empty();
  }

  private void renewRepeatedly() {
    try {
      while (renewer.isPresent() && isHeld()) {
        time.sleep(RENEW_INTERVAL);
        renew();
      }
    } catch (InterruptedException end) {
      Thread.currentThread().interrupt();
    }
  }

  synchronized void renew() {
    try {
      if (isHeld()) {
        change(pointer -> pointer.with(rollout(version.orElseThrow())));
      }
    } catch (Ec2ClusterException notNow) {
      // It is tried again for as long as it lasts.
    }
  }

  private boolean isHeld() {
    return written.flatMap(pointer -> pointer.candidate(time.now())).isPresent();
  }

  /** Fails if the members may have gone back by themselves. */
  void require() {
    if (!isHeld()) {
      throw new EnvironmentException(
          "the rollout could not be kept up in %s for %d s: run this again when that answers"
              .formatted(store.location(), LIFE.toSeconds()));
    }
  }

  /** Makes the version current. */
  synchronized void commit() {
    require();
    ConfigVersion own = version.orElseThrow();
    if (!change(pointer -> pointer.withCurrent(own)).current().equals(version)) {
      throw new RefusedException(
          "another command is changing the stored configuration now: see 'ec2cluster config history', then run this again");
    }
  }

  /** Ends the rollout, and returns the pointer. A commit whose answer was lost stays. */
  synchronized ConfigPointer release() {
    stopRenewing();
    return change(pointer -> pointer.with(Optional.empty()));
  }

  /**
   * Changes the pointer while it names this command's version. It is read anew each time, because a
   * write that has failed may have arrived after all.
   */
  private ConfigPointer change(UnaryOperator<ConfigPointer> change) {
    while (true) {
      ConfigStore.Seen seen = store.read();
      if (version.isEmpty() || !seen.pointer().rollout().map(Rollout::candidate).equals(version)) {
        written = Optional.empty();
        return seen.pointer();
      }
      Optional<ConfigStore.Seen> now = store.replace(seen, change.apply(seen.pointer()));
      if (now.isPresent()) {
        written = Optional.of(now.get().pointer());
        return now.get().pointer();
      }
    }
  }
}
