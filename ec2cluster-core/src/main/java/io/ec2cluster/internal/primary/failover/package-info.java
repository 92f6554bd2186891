/**
 * Automatic failover: the heartbeat lease, who may take it, and until when a primary may accept
 * writes. {@code RolePhase} explains the basic terms.
 *
 * <p>A primary that cannot store its heartbeats asks its candidates directly. Their <i>promise</i>
 * not to take over extends the write lease once. Their <i>waiver</i> holds until heartbeats are
 * stored again.
 *
 * <p>The protocol starts no threads and never waits. Every request returns a future.
 */
@NullMarked
package io.ec2cluster.internal.primary.failover;

import org.jspecify.annotations.NullMarked;
