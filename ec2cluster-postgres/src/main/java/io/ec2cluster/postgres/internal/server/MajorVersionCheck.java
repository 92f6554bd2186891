package io.ec2cluster.postgres.internal.server;

import io.ec2cluster.RefusedException;

/** A server opens only data of its own major version ("Upgrading a PostgreSQL Cluster"). */
public final class MajorVersionCheck {
  private MajorVersionCheck() {}

  /**
   * Refuses data of another version than that of this node's programs.
   *
   * @param source where the data is, as the subject of a sentence
   */
  public static void require(Server node, String source, String version) {
    if (!version.equals(Integer.toString(node.layout().version()))) {
      throw new RefusedException(
          "%1$s has PostgreSQL %2$s, and this node has %3$d in %4$s. If the cluster was upgraded, run 'ec2cluster postgres upgrade-major --to %2$s' here. Otherwise give this node PostgreSQL %2$s: in a stack set PostgresVersion to %2$s, in the Terraform module postgres_version, and replace this instance"
              .formatted(source, version, node.layout().version(), node.layout().binDirectory()));
    }
  }
}
