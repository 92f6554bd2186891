package io.ec2cluster.agent;

import io.ec2cluster.role.Role;
import java.time.Duration;
import java.util.Optional;

/**
 * A change that {@code ec2cluster agent} repeats for an engine on its node. It is one of the
 * engine's own operations or one that core supplies for it. The operation itself must find out
 * whether there is anything to do, because it can also run before {@code init} has set the node up.
 * Its runs never overlap with each other or with another operation that works on the node. After a
 * failure it is retried with growing pauses.
 *
 * @param operation the operation's id, such as {@code slots prune}
 * @param options its options
 * @param every the pause between the end of one run and the start of the next; the setting {@code
 *     agent.tasks} can override it
 * @param role the role that the engine must be running in; empty if it does not matter
 */
public record Task(String operation, Record options, Duration every, Optional<Role> role) {
  /** Refuses a task without a pause. */
  public Task {
    if (every.isZero() || every.isNegative()) {
      throw new IllegalArgumentException(
          "task '" + operation + "': found every " + every + ", expected more than 0s");
    }
  }

  /** A task that runs whatever the engine's role is. */
  public static Task of(String operation, Record options, Duration every) {
    return new Task(operation, options, every, Optional.empty());
  }

  /** A copy that runs only while the engine has this role. */
  public Task whileIn(Role newRole) {
    return new Task(operation, options, every, Optional.of(newRole));
  }
}
