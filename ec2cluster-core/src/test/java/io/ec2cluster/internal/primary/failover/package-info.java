/**
 * Automatic failover over simulated nodes: {@link
 * io.ec2cluster.internal.primary.failover.SimulatedCluster} runs the real classes under random
 * faults.
 */
@NullMarked
package io.ec2cluster.internal.primary.failover;

import org.jspecify.annotations.NullMarked;
