package io.ec2cluster.elb.internal.balancer.haproxy;

import io.ec2cluster.elb.internal.balancer.Target.State;

/**
 * One server in the answer to {@code show servers state} (management manual).
 *
 * @param name its name
 * @param address its IP address; {@code -} if it has none, because it is a slot that DNS has not
 *     filled or a server at a UNIX socket
 * @param port its port; 0 if it has none
 * @param operation whether it is up: 0 stopped, 1 starting, 2 running, 3 stopping
 * @param orders the mask of the states that were ordered for it or that follow from elsewhere
 * @param weight its weight as the user sees it
 * @param domainName whether its address comes from DNS
 * @param agentCheck the mask of its agent check ({@code agent-check}), which can change its state
 *     too
 * @param healthCheck the mask of its health check
 */
record ServerState(
    String name,
    String address,
    int port,
    int operation,
    int orders,
    int weight,
    boolean domainName,
    int agentCheck,
    int healthCheck) {
  private static final int STOPPED = 0;
  private static final int STOPPING = 3;
  // Forced, inherited from a tracked server, or without an answer of DNS. Two bits are left out:
  // "disabled" in the configuration (0x04) remains after a "ready", and 0x40 is no state at all.
  private static final int MAINT = 0x01 | 0x02 | 0x20;
  private static final int DRAIN = 0x08 | 0x10;

  // CHK_ST_INPROGRESS, CHK_ST_CONFIGURED, CHK_ST_ENABLED.
  private static final int CHECK_RUNNING = 0x01;
  private static final int CHECK_CONFIGURED = 0x02;
  private static final int CHECK_ENABLED = 0x04;

  /** Whether its health is checked, or will be once it leaves {@code maint}. */
  boolean isChecked() {
    return (healthCheck & CHECK_CONFIGURED) != 0 && (healthCheck & CHECK_ENABLED) != 0;
  }

  boolean hasAgent() {
    return (agentCheck & CHECK_CONFIGURED) != 0;
  }

  /** Whether an agent is asked regularly. Its answer replaces every order. */
  boolean heedsAgent() {
    return hasAgent() && (agentCheck & CHECK_ENABLED) != 0;
  }

  /** Whether the agent may still answer. */
  boolean awaitsAgent() {
    return heedsAgent() || (agentCheck & CHECK_RUNNING) != 0;
  }

  AdminState ordered() {
    return AdminState.of(orders);
  }

  boolean isDown() {
    return operation == STOPPED && (orders & MAINT) == 0;
  }

  boolean hasAddress() {
    return !address.equals("-") && !address.equals("0.0.0.0") && !address.equals("::");
  }

  /** Whether this is an empty slot of a {@code server-template}, which DNS has not filled. */
  boolean isEmptySlot() {
    return domainName && !hasAddress();
  }

  State serves() {
    if ((orders & MAINT) != 0 || operation == STOPPED) {
      return State.OUT_OF_SERVICE;
    }
    return (orders & DRAIN) != 0 || operation == STOPPING || weight == 0
        ? State.DRAINING
        : State.IN_SERVICE;
  }
}
