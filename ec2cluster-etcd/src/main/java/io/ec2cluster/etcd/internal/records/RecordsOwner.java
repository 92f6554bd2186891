package io.ec2cluster.etcd.internal.records;

import java.util.Optional;

/**
 * Distinguishes a cluster from others that use the same zone.
 *
 * @param cluster its name
 * @param region the region of its founding record; empty if there are no regions
 */
public record RecordsOwner(String cluster, Optional<String> region) {
  @Override
  public String toString() {
    return "cluster " + cluster + region.map(where -> " in " + where).orElse("");
  }
}
