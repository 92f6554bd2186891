package io.ec2cluster.role;

import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.RecordSet;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The DNS names of a cluster and their TTLs.
 *
 * @param primary the name that points at the published primary
 * @param replica the name of the replica pool, if there is one
 * @param primaryTtl the TTL of the primary name
 * @param replicaTtl the TTL of the pool's records
 */
public record RoleNames(
    DnsName primary, Optional<DnsName> replica, Duration primaryTtl, Duration replicaTtl) {
  /** The label that is put in front of the primary name to form the name of the role record. */
  public static final String RECORD_LABEL = "_ec2cluster";

  /** The name of the role record. */
  public DnsName record() {
    return primary.child(RECORD_LABEL);
  }

  /** Those of the record sets that have the replica name. */
  public List<RecordSet> poolIn(List<RecordSet> sets) {
    return sets.stream().filter(set -> replica.equals(Optional.of(set.name()))).toList();
  }
}
