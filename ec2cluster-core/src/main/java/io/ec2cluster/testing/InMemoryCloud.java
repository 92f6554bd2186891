package io.ec2cluster.testing;

import io.ec2cluster.coordination.RecordTable;
import io.ec2cluster.dns.DnsName;
import io.ec2cluster.dns.HostedZone;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.role.OwnerLife;
import io.ec2cluster.role.OwnerLiveness;
import io.ec2cluster.role.Role;
import io.ec2cluster.spi.Cloud;
import io.ec2cluster.spi.Presence;
import java.time.Instant;
import java.util.Optional;

/**
 * The back end of one node of a test. No instance is proven dead, and a published name can be
 * resolved at once.
 */
record InMemoryCloud(InstanceMetadata metadata, HostedZone zone, RecordTable records)
    implements Cloud {
  @Override
  public String id() {
    return "fake";
  }

  @Override
  public OwnerLiveness liveness() {
    return claim -> OwnerLife.NOT_PROVEN;
  }

  @Override
  public Presence presence(String cluster) {
    return Presence.none();
  }

  @Override
  public Optional<String> hostFor(DnsName name, Optional<Instant> publishedAt) {
    return publishedAt.map(moment -> name.text());
  }

  @Override
  public void tagRole(Role role) {}

  @Override
  public void close() {}
}
