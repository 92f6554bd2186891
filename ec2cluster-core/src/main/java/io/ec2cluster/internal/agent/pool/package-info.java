/** Keeps readers away from members of the replica pool that cannot leave it by themselves. */
@NullMarked
package io.ec2cluster.internal.agent.pool;

import org.jspecify.annotations.NullMarked;
