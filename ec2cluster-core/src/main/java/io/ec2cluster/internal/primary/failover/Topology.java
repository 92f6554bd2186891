package io.ec2cluster.internal.primary.failover;

import io.ec2cluster.api.Primary;
import io.ec2cluster.internal.primary.RolePhase;
import io.ec2cluster.internal.store.TableUse;
import io.ec2cluster.internal.store.record.Owner;
import io.ec2cluster.internal.store.record.RoleRecord;
import io.ec2cluster.spi.ClusterAddress;
import io.ec2cluster.spi.Member;
import java.util.List;
import java.util.Optional;

/**
 * What an agent knows of its cluster: the answer to {@code /topology}.
 *
 * @param primary the agent's own node if that accepts writes, else the published primary
 * @param servesWriters whether {@code /primary} answers 200
 * @param servesReaders whether {@code /replica} does
 * @param members the nodes that the agent knows
 * @param table empty if the agent cannot use format 2
 * @param clients empty if the agent cannot forward clients
 */
public record Topology(
    String cluster,
    String instance,
    Optional<Primary> primary,
    boolean servesWriters,
    boolean servesReaders,
    List<Member> members,
    Optional<TableUse> table,
    Contact contact,
    Optional<Clients> clients) {
  /** The last word of the path. */
  public static final String PATH = "topology";

  /**
   * What a client without a configuration has to know.
   *
   * @param primaryName tells clusters of the same name apart
   * @param agentPort where all agents listen, also if this one was reached through a proxy
   */
  public record Contact(String primaryName, int agentPort, Optional<String> replicaName) {}

  /**
   * Where the cluster sends its clients.
   *
   * @param forwardedTo empty while it serves them itself
   */
  public record Clients(Optional<ClusterAddress> forwardedTo) {}

  /** The cluster that has taken over from this one. */
  public Optional<ClusterAddress> forwardsTo() {
    return clients.flatMap(Clients::forwardedTo);
  }

  /** Whether this topology is about the cluster with this primary name. */
  public boolean isOf(String primaryName) {
    return contact.primaryName().equals(primaryName);
  }

  /** The owner of a record as the primary. */
  public static Primary ownerOf(RoleRecord record) {
    Owner owner = record.owner();
    return new Primary(owner.instanceId(), owner.address(), owner.port(), record.epoch());
  }

  /** The primary, if the record is published. */
  public static Optional<Primary> published(Optional<RoleRecord> record) {
    return record.filter(RolePhase::isPublished).map(Topology::ownerOf);
  }
}
