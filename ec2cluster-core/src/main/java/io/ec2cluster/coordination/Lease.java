package io.ec2cluster.coordination;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.internal.store.lease.LeaseClaim;
import java.time.Duration;
import java.util.Optional;

/**
 * A lease that this node has acquired. It ends with {@link #close}, or once {@code length} has
 * passed since the last successful heartbeat. Thread-safe.
 */
public final class Lease implements AutoCloseable {
  private final Leases leases;
  private final Time time;
  private final LeaseClaim claim;
  private final RecordKey key;
  private final long token;
  private final Duration length;
  private boolean ended;
  private Optional<LeaseRenewer> renewer = Optional.empty();

  Lease(Leases leases, Time time, LeaseClaim claim, RecordKey key, long token, Duration length) {
    this.leases = leases;
    this.time = time;
    this.claim = claim;
    this.key = key;
    this.token = token;
    this.length = length;
  }

  /** The key of the lease's record. */
  public RecordKey key() {
    return key;
  }

  /** The fencing token: the number of this grant, greater than that of every earlier grant. */
  public long token() {
    return token;
  }

  /** How long the lease lasts after a heartbeat. */
  public Duration length() {
    return length;
  }

  /**
   * The time left if no further heartbeat succeeds, by this process's monotonic clock; zero once
   * the lease is lost or released.
   */
  public Duration left() {
    return claim.left();
  }

  /** Whether the lease is still held, so that no other node can have it. */
  public boolean isHeld() {
    return !left().isZero();
  }

  /**
   * Checks that the lease is still held. Call it before every act that the lease protects.
   *
   * @throws LeaseLostException if it is no longer held
   */
  public void requireHeld() {
    if (!isHeld()) {
      throw new LeaseLostException(
          ("the lease %s (grant %s) is not held any more: no heartbeat arrived within %s s, or "
                  + "another node has taken it. Run again")
              .formatted(key, token, length.toSeconds()));
    }
  }

  /**
   * Sends one heartbeat, which extends the lease by its length from now.
   *
   * @throws LeaseLostException if the lease has expired or another node has taken it
   * @throws EnvironmentException if it is unknown whether the heartbeat succeeded; the lease stays
   *     held for the time that {@link #left} gives, and a later heartbeat settles it
   */
  public synchronized void renew() throws InterruptedException {
    leases.settle(claim::renew);
    requireHeld();
  }

  /**
   * Starts a thread that sends a heartbeat three times per lease period, until the lease is closed
   * or lost. A failed heartbeat is repeated while the lease lasts.
   */
  public synchronized Lease keptAlive() {
    if (renewer.isEmpty() && !ended) {
      renewer = Optional.of(LeaseRenewer.start(this, time));
    }
    return this;
  }

  /**
   * Releases the lease, so that others need not wait until it expires. A failure is ignored,
   * because the lease then expires by itself. Closing again has no effect.
   */
  @Override
  public void close() {
    stopHeartBeat();
    giveBack();
  }

  /** Stops the thread outside the monitor, because the thread may be waiting for it. */
  private void stopHeartBeat() {
    Optional<LeaseRenewer> running;
    synchronized (this) {
      running = renewer;
      renewer = Optional.empty();
      ended = true;
    }
    running.ifPresent(LeaseRenewer::stop);
  }

  private synchronized void giveBack() {
    if (!isHeld()) {
      return;
    }
    try {
      leases.settle(claim::release);
    } catch (EnvironmentException unknown) {
      LeaseRenewer.LOG.debug("lease {} was not given back and will run out", key, unknown);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
