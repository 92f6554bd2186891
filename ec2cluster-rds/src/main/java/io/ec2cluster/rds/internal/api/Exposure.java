package io.ec2cluster.rds.internal.api;

import java.util.List;

/** Who can reach a master, and so its new replicas. */
public record Exposure(List<String> securityGroups, boolean isPublic) {
  public Exposure {
    securityGroups = List.copyOf(securityGroups);
  }

  public static Exposure of(DbInstance master) {
    return new Exposure(master.securityGroups(), master.isPublic());
  }
}
