package io.ec2cluster.api;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * This process's part in an election: of all that take part under one name, at most one leads. It
 * needs the coordination table. Thread-safe.
 *
 * <p>A leader that cannot renew its lease loses the lead before another can gain it. A paused JVM
 * learns of that late, so pass {@link Term#token} to whatever must refuse a former leader.
 */
public interface Election extends AutoCloseable {
  /** The term of this process; empty unless it leads now. Asks nobody. */
  Optional<Term> term();

  /** Whether this process leads now. */
  default boolean isLeader() {
    return term().isPresent();
  }

  /**
   * Who leads now; empty between two terms. Reads the table, unless this process leads. A leader
   * that has died is named until its lease has run out.
   *
   * @throws io.ec2cluster.EnvironmentException if the table cannot be read
   */
  Optional<Leader> leader();

  /**
   * Waits until this process leads. It does not wait for {@code onGained}.
   *
   * @throws IllegalStateException if the election is closed, before or meanwhile
   */
  default Term awaitLeadership() throws InterruptedException {
    return awaitLeadership(ChronoUnit.FOREVER.getDuration())
        .orElseThrow(() -> new IllegalStateException("the election is closed"));
  }

  /**
   * Waits until this process leads, at most for the timeout. It stays a contender afterwards.
   *
   * @return empty if the time has passed or the election is closed
   */
  Optional<Term> awaitLeadership(Duration timeout) throws InterruptedException;

  /**
   * Ends this process's term as {@link #close} does, but stays in the election. The others have 3 s
   * to take the lead before this process tries again. Does nothing unless it leads.
   */
  void resign();

  /**
   * Leaves the election. A leader runs its {@code onLost} first, and passes the lead on once both
   * callbacks have returned. After {@code onLost} it waits 5 s at most.
   */
  @Override
  void close();

  /**
   * One period of leading.
   *
   * @param token the fencing token, greater than that of every earlier term of the election. It is
   *     at least the time in milliseconds, so it also grows when the table has lost the last one
   */
  record Term(long token) {}

  /**
   * The contender that leads.
   *
   * @param id its {@link Builder#id}
   * @param term its present term
   */
  record Leader(String id, Term term) {}

  /** Describes the part before it starts. Not thread-safe. */
  interface Builder {
    /**
     * What {@link Election#leader} calls this contender, such as its URL. By default the published
     * host, or else {@code PID@HOSTNAME}. Contenders with the same id still exclude each other.
     *
     * @param id 1 to 200 printable ASCII characters without spaces
     */
    Builder id(String id);

    /** How long a dead leader keeps the lead: 10 s by default, at least 5 s. */
    Builder leaseDuration(Duration duration);

    /** Lets the leader point a name in the hosted zone at its instance's private address. */
    Builder publish(String name, Duration ttl);

    /** The same with a given address or host name, which needs no instance metadata. */
    Builder publish(String name, Duration ttl, String host);

    /**
     * Is called on a thread of its own when this process gains the lead. It may start the work and
     * return, or do the work itself: it is interrupted when the term ends. If it throws, this
     * process resigns.
     */
    Builder onGained(Consumer<Term> callback);

    /**
     * Is called once after each {@code onGained} has returned, when the term ends. An {@code
     * onGained} that has run for 4 s and ignores its interrupt for half a second may be waiting for
     * this callback, which is then also called beside it.
     */
    Builder onLost(Runnable callback);

    /**
     * Takes part, in the background. Failures of AWS are logged and retried.
     *
     * @throws io.ec2cluster.UsageException if the settings name no table that bears leases, or if
     *     the table has this election for another zone or published name
     */
    Election start();
  }
}
