package io.ec2cluster.config;

import com.google.common.collect.ImmutableMap;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** The {@code hooks} section. Its keys are the names of the hooks. */
public record Hooks(
    @Setting("run before the data and settings of a role are made") Optional<Hook> beforePrepare,
    @Setting("run after the data and settings of a role are made") Optional<Hook> afterPrepare,
    @Setting("run before the engine is started") Optional<Hook> beforeStart,
    @Setting("run after the engine is started") Optional<Hook> afterStart,
    @Setting("run before the primary name points here") Optional<Hook> beforePublish,
    @Setting("run after the primary name points here") Optional<Hook> afterPublish,
    @Setting("run before a replica becomes the primary") Optional<Hook> beforePromote,
    @Setting("run after a replica becomes the primary") Optional<Hook> afterPromote,
    @Setting("run before a primary becomes a replica") Optional<Hook> beforeDemote,
    @Setting("run after a primary becomes a replica") Optional<Hook> afterDemote,
    @Setting("run before this node joins the replica pool") Optional<Hook> beforeJoinPool,
    @Setting("run after this node joins the replica pool") Optional<Hook> afterJoinPool,
    @Setting("run before this node leaves the replica pool") Optional<Hook> beforeLeavePool,
    @Setting("run after this node leaves the replica pool") Optional<Hook> afterLeavePool,
    @Setting("run after an operation has failed") Optional<Hook> onFailure,
    @Setting(value = "how long a hook may take", defaultValue = "1m") Duration timeout,
    @Setting("run before a primary stops for a handover or a restart") Optional<Hook> beforeStop) {
  private static final String ON_FAILURE = "on-failure";

  /**
   * Refuses a timeout that is not positive, and the policy "fail" for on-failure, because the
   * operation has failed already.
   */
  public Hooks {
    Hook.checkTimeout(timeout);
    if (onFailure.flatMap(Hook::policy).equals(Optional.of(Hook.Policy.FAIL))) {
      throw new InvalidSettingException(
          ON_FAILURE, "found policy fail, expected warn or none: the operation has failed already");
    }
  }

  /** No hooks. */
  public static Hooks none() {
    Optional<Hook> no = Optional.empty();
    return new Hooks(
        no, no, no, no, no, no, no, no, no, no, no, no, no, no, no, Duration.ofMinutes(1), no);
  }

  /** The configured hooks, by name. */
  public Map<String, Hook> byName() {
    ImmutableMap.Builder<String, Hook> hooks = ImmutableMap.builder();
    add(hooks, "before-prepare", beforePrepare);
    add(hooks, "after-prepare", afterPrepare);
    add(hooks, "before-start", beforeStart);
    add(hooks, "after-start", afterStart);
    add(hooks, "before-publish", beforePublish);
    add(hooks, "after-publish", afterPublish);
    add(hooks, "before-promote", beforePromote);
    add(hooks, "after-promote", afterPromote);
    add(hooks, "before-demote", beforeDemote);
    add(hooks, "after-demote", afterDemote);
    add(hooks, "before-join-pool", beforeJoinPool);
    add(hooks, "after-join-pool", afterJoinPool);
    add(hooks, "before-leave-pool", beforeLeavePool);
    add(hooks, "after-leave-pool", afterLeavePool);
    add(hooks, "before-stop", beforeStop);
    add(hooks, ON_FAILURE, onFailure);
    return hooks.buildOrThrow();
  }

  private static void add(
      ImmutableMap.Builder<String, Hook> hooks, String name, Optional<Hook> hook) {
    hook.filter(given -> !given.command().isEmpty()).ifPresent(given -> hooks.put(name, given));
  }
}
