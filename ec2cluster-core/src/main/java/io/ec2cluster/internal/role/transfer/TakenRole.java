package io.ec2cluster.internal.role.transfer;

import io.ec2cluster.internal.role.steps.PoolMembers;
import io.ec2cluster.role.RoleView;
import io.ec2cluster.spi.Position;
import java.util.Optional;
import java.util.Set;

/**
 * The role record as automatic failover has taken it for this node. The old primary's write lease
 * is over, which proves that it accepts no writes.
 *
 * @param written the record as this node has just written it; empty if it has to be read
 * @param members the pool as this node has read it a moment ago; empty if it has to be read
 * @param awaited the replicas that commits wait for from the first one; empty if for none
 * @param compared how far this node's data went when it was compared with the other candidates;
 *     empty if none of them could take its place
 * @param floor the position that the heartbeat lease demands of a candidate, if it demands one
 * @param requested whether an earlier attempt may have asked the engine to promote itself, which
 *     cannot be taken back
 * @param promoting called before each step that promotes the engine; throws to forbid it
 * @param serving called as soon as the engine is seen to be a primary
 * @param promoted called when all steps of the promotion are done, before that is published
 * @param published called right after that
 */
public record TakenRole(
    Optional<RoleView> written,
    Optional<PoolMembers> members,
    Optional<Set<String>> awaited,
    Optional<Position> compared,
    Optional<Position> floor,
    boolean requested,
    Runnable promoting,
    Runnable serving,
    Runnable promoted,
    Runnable published) {}
