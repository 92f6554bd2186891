package io.ec2cluster.internal.primary.failover;

import java.time.Duration;
import java.time.Instant;
import java.util.function.Supplier;

/**
 * What a node needs to take part in failover.
 *
 * @param self the node's instance id
 * @param ttl how long a heartbeat lease that this node takes as the primary must stay unchanged
 *     before a candidate may take it
 * @param heartbeats the heartbeat lease
 * @param records the role record
 * @param peers the other nodes
 * @param engine this node's engine
 * @param commits for which replicas its commits wait
 * @param waivers those that this node has given
 * @param clock measures how long the heartbeat lease and the write lease last
 * @param wall the wall clock, for times that people read
 * @param nonces a fresh text for each write
 */
public record FailoverContext(
    String self,
    Duration ttl,
    HeartbeatStore heartbeats,
    RoleRecordStore records,
    Peers peers,
    PrimaryEngine engine,
    SynchronousCommits commits,
    Waivers waivers,
    MachineClock clock,
    Supplier<Instant> wall,
    Supplier<String> nonces) {}
