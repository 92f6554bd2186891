/** Connects the protocol of automatic failover to this node. It never waits for an action. */
@NullMarked
package io.ec2cluster.internal.agent.lease;

import org.jspecify.annotations.NullMarked;
