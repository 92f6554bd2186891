package io.ec2cluster.internal.os.threads;

import java.util.Optional;
import java.util.function.Consumer;

/**
 * The command for which a thread of the agent works. The threads that it starts work for the same
 * command. They keep away from the agent's own connections, so that they neither delay the agent
 * nor see more than the command's process would.
 */
public final class Caller implements AutoCloseable {
  private static final ThreadLocal<Caller> CURRENT = new InheritableThreadLocal<>();

  private final long pid;
  private final Consumer<String> log;

  /** A pool's thread may outlive the command during which it was started. */
  private volatile boolean ended;

  private Caller(long pid, Consumer<String> log) {
    this.pid = pid;
    this.log = log;
  }

  /** Lets this thread work for a command, until the result is closed. */
  public static Caller begin(long pid, Consumer<String> log) {
    Caller caller = new Caller(pid, log);
    CURRENT.set(caller);
    return caller;
  }

  /** Empty if this thread works for its own process. */
  public static Optional<Caller> find() {
    return Optional.ofNullable(CURRENT.get()).filter(caller -> !caller.ended);
  }

  /** The process that a person has to end in order to end this thread's operation. */
  public static long process() {
    return find().map(caller -> caller.pid).orElseGet(() -> ProcessHandle.current().pid());
  }

  /** Shows a line on the command's standard error. */
  public void log(String line) {
    log.accept(line);
  }

  @Override
  public void close() {
    ended = true;
    CURRENT.remove();
  }
}
