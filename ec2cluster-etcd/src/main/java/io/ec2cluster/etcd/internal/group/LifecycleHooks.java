package io.ec2cluster.etcd.internal.group;

import java.time.Duration;
import java.util.List;

/**
 * The lifecycle hooks by which a group holds this node when it arrives and when it departs. Every
 * call throws {@link io.ec2cluster.EnvironmentException} if it fails. For use by one thread.
 */
public interface LifecycleHooks {
  /** When a hook holds an instance. */
  enum Transition {
    LAUNCHING,
    TERMINATING
  }

  /**
   * A hook.
   *
   * @param name its name
   * @param patience how long it holds an instance after the last heartbeat
   */
  record Hook(String name, Duration patience) {}

  /** The hooks of a transition. */
  List<Hook> find(Transition transition);

  /**
   * Notifies the group that it need not hold this node any longer. It is no error if it does not
   * hold it.
   */
  void complete(Hook hook);

  /**
   * Sends a heartbeat, because this node needs more time. It is no error if the group does not hold
   * it.
   */
  void prolong(Hook hook);

  /** The hooks of a group that has none. */
  static LifecycleHooks none() {
    return new LifecycleHooks() {
      @Override
      public List<Hook> find(Transition transition) {
        return List.of();
      }

      @Override
      public void complete(Hook hook) {}

      @Override
      public void prolong(Hook hook) {}
    };
  }
}
