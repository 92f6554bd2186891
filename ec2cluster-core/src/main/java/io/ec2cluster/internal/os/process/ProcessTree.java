package io.ec2cluster.internal.os.process;

import com.google.common.primitives.Longs;
import com.google.common.util.concurrent.Uninterruptibles;
import io.ec2cluster.EnvironmentException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A program with all its processes: its descendants and everything else in its session. The session
 * includes children that a shell left in the background and that init has adopted. A daemon with
 * its own session is deliberately not included.
 *
 * @param root the program
 * @param grace how long the processes may take to end after SIGTERM
 */
record ProcessTree(ProcessHandle root, Duration grace) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  /**
   * Ends all processes with SIGTERM, then the remaining ones with SIGKILL. It takes at most twice
   * the grace period, even if the thread is interrupted.
   */
  void end() {
    Set<ProcessHandle> members = members();
    members.forEach(ProcessHandle::destroy);
    awaitEnd(members);
    members.addAll(members());
    members.removeIf(ProcessTree::isOver);
    members.forEach(ProcessHandle::destroyForcibly);
    awaitEnd(members);
  }

  private void awaitEnd(Set<ProcessHandle> members) {
    long end = System.nanoTime() + grace.toNanos();
    while (!members.stream().allMatch(ProcessTree::isOver) && System.nanoTime() < end) {
      Uninterruptibles.sleepUninterruptibly(POLL_INTERVAL);
    }
  }

  private Set<ProcessHandle> members() {
    Set<ProcessHandle> members = new LinkedHashSet<>();
    root.descendants().forEach(members::add);
    sessionMembers().forEach(members::add);
    if (root.isAlive()) {
      members.add(root);
    }
    return members;
  }

  private List<ProcessHandle> sessionMembers() {
    try {
      return Proc.pids().stream()
          .filter(pid -> sessionOf(pid).equals(Optional.of(root.pid())))
          .flatMap(pid -> ProcessHandle.of(pid).stream())
          .toList();
    } catch (EnvironmentException unreadable) {
      return List.of();
    }
  }

  private static Optional<Long> sessionOf(long pid) {
    return Proc.fields(Proc.read(pid, "stat")).map(fields -> Longs.tryParse(fields.get(3)));
  }

  /**
   * Whether the process has ended. It may still be a zombie if its parent, such as a slow init, has
   * not collected it.
   */
  private static boolean isOver(ProcessHandle process) {
    return !process.isAlive() || Proc.isZombie(process.pid());
  }
}
