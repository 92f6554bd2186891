package io.ec2cluster.simulation.runtime;

import java.time.Duration;
import java.util.Deque;
import java.util.IdentityHashMap;

/**
 * Fibers that die together. A fiber of a dead process is unwound by an error from each call to the
 * simulation, so its {@code finally} blocks can change nothing outside of the process.
 */
public class SimulatedProcess {
  final IdentityHashMap<Thread, Fiber> threads = new IdentityHashMap<>();
  final IdentityHashMap<Object, Deque<Fiber>> monitors = new IdentityHashMap<>();
  private final EventLoop loop;
  private final String name;
  private final MemoryFiles files;
  private boolean killed;
  private long frozenUntil;

  public SimulatedProcess(EventLoop loop, String name, MemoryFiles files) {
    this.loop = loop;
    this.name = name;
    this.files = files;
  }

  /** The calling process, which must be alive. */
  public static SimulatedProcess current() {
    SimulatedProcess process = Fiber.current().process();
    process.requireAlive();
    return process;
  }

  public final Fiber start(Fiber.Body body) {
    Fiber fiber = new Fiber(this, body);
    loop.fibers.add(fiber);
    return fiber;
  }

  /** Whether a thread of this name is started. */
  protected boolean runsThread(String threadName) {
    return true;
  }

  public void kill() {
    killed = true;
  }

  public void freeze(Duration length) {
    frozenUntil = loop.nanos() + length.toNanos();
  }

  public boolean isFrozen() {
    return loop.nanos() < frozenUntil;
  }

  public boolean isAlive() {
    return !killed && !loop.isOver();
  }

  public void requireAlive() {
    if (!isAlive()) {
      throw new Death();
    }
  }

  long frozenUntil() {
    return frozenUntil;
  }

  EventLoop loop() {
    return loop;
  }

  MemoryFiles files() {
    return files;
  }

  @Override
  public String toString() {
    return name;
  }

  private static final class Death extends Error {
    private static final long serialVersionUID = 1L;

    Death() {
      super("the process is dead", null, false, false);
    }
  }
}
