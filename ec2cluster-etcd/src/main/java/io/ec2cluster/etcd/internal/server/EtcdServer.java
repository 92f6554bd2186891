package io.ec2cluster.etcd.internal.server;

import java.util.Optional;

/** The etcd process of this node. For use by one thread. */
public interface EtcdServer {
  /** Whether etcd runs, even if another process of ec2cluster has started it. */
  boolean runs();

  /** Whether it was started to listen to clients. */
  boolean isOpen();

  /** The URL at which this node reaches etcd. */
  String clientUrl();

  /** Whether a host may be the address on which etcd listens. An unknown name may. */
  boolean mayListenAt(String host);

  /**
   * Starts etcd. Returns once the process exists.
   *
   * @throws io.ec2cluster.EnvironmentException if it cannot be started
   */
  void start(EtcdLaunch launch) throws InterruptedException;

  /**
   * Starts an etcd that has ended each time, to find out why.
   *
   * @return its output; empty if it kept running. It was then ended, so that it can be started
   *     normally
   */
  Optional<String> tryOut(EtcdLaunch launch) throws InterruptedException;

  /** Ends etcd cleanly and waits for its end. */
  void stop() throws InterruptedException;

  /**
   * Ends etcd as a crash would, and waits for its end. This is for an etcd that serves nobody yet.
   * A clean end would first give the leadership away, and would wait 7 s if all others are ending
   * too (etcd, EtcdServer.Stop: TransferLeadership). What etcd has acknowledged is on its disk
   * either way.
   */
  void kill() throws InterruptedException;
}
