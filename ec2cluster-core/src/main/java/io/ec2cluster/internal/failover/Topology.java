package io.ec2cluster.internal.failover;

import io.ec2cluster.api.Primary;
import io.ec2cluster.internal.authority.TableUse;
import io.ec2cluster.role.Owner;
import io.ec2cluster.role.RoleRecord;
import io.ec2cluster.role.RoleState;
import io.ec2cluster.spi.Member;
import java.util.List;
import java.util.Optional;

/**
 * What an agent knows of its cluster: the answer to {@code /topology}.
 *
 * @param primary the agent's own node if that accepts writes, else the published primary
 * @param servesWriters whether {@code /primary} answers 200
 * @param servesReaders whether {@code /replica} does
 * @param members the other nodes that it knows; the primary's agent knows all replicas in the pool
 * @param table empty if it cannot use format 2
 */
public record Topology(
    String cluster,
    String instance,
    Optional<Primary> primary,
    boolean servesWriters,
    boolean servesReaders,
    List<Member> members,
    Optional<TableUse> table) {
  /** The last word of the path. */
  public static final String PATH = "topology";

  /** The answer of an agent that cannot use format 2. */
  public Topology(
      String cluster,
      String instance,
      Optional<Primary> primary,
      boolean servesWriters,
      boolean servesReaders,
      List<Member> members) {
    this(cluster, instance, primary, servesWriters, servesReaders, members, Optional.empty());
  }

  /** The owner of a record as the primary. */
  public static Primary ownerOf(RoleRecord record) {
    Owner owner = record.owner();
    return new Primary(owner.instanceId(), owner.address(), owner.port(), record.epoch());
  }

  /** The primary, if the record is published. */
  public static Optional<Primary> published(Optional<RoleRecord> record) {
    return record.filter(found -> found.state() == RoleState.PUBLISHED).map(Topology::ownerOf);
  }
}
