package io.ec2cluster.coordination;

import com.google.common.util.concurrent.Uninterruptibles;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.InterruptedOperationException;
import io.ec2cluster.Time;
import io.ec2cluster.internal.os.threads.DaemonThreads;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A thread that renews a lease. */
final class LeaseRenewer {
  static final Logger LOG = LoggerFactory.getLogger(LeaseRenewer.class);

  /** Heartbeats per lease period, so that two may be lost before the lease ends. */
  private static final int IN_A_LENGTH = 3;

  /** The divisor for the shorter pause after a failed heartbeat. */
  private static final int SOONER = 10;

  private final Lease lease;
  private final Time time;
  private final Thread thread;

  private LeaseRenewer(Lease lease, Time time) {
    this.lease = lease;
    this.time = time;
    this.thread = DaemonThreads.factory("lease-" + lease.key()).newThread(this::beat);
  }

  static LeaseRenewer start(Lease lease, Time time) {
    LeaseRenewer renewer = new LeaseRenewer(lease, time);
    renewer.thread.start();
    return renewer;
  }

  /** Ends the thread and interrupts a heartbeat in progress. */
  void stop() {
    thread.interrupt();
    if (thread != Thread.currentThread()) {
      Uninterruptibles.joinUninterruptibly(thread);
    }
  }

  private void beat() {
    Duration regular = lease.length().dividedBy(IN_A_LENGTH);
    Duration pause = regular;
    try {
      while (lease.isHeld()) {
        time.sleep(pause);
        pause = renewed() ? regular : lease.length().dividedBy(SOONER);
      }
    } catch (InterruptedException | InterruptedOperationException stopped) {
      LOG.debug("lease {} is no longer renewed", lease.key());
    }
  }

  private boolean renewed() throws InterruptedException {
    try {
      lease.renew();
      return true;
    } catch (LeaseLostException over) {
      LOG.warn("{}", over.getMessage());
      return false;
    } catch (EnvironmentException failed) {
      LOG.warn("a heartbeat of lease {} failed: {}", lease.key(), failed.getMessage());
      return false;
    }
  }
}
