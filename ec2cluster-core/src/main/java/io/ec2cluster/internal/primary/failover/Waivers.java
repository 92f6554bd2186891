package io.ec2cluster.internal.primary.failover;

/** The waivers that this node has given. They outlast a reboot. */
public interface Waivers {

  /** Returns whether the waiver is safely stored. */
  boolean add(Waiver waiver);

  /** Whether a waiver covers the heartbeat lease; also true if that cannot be found out. */
  boolean cover(Heartbeat heartbeat);
}
