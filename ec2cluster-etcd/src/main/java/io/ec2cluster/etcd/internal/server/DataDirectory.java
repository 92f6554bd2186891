package io.ec2cluster.etcd.internal.server;

import io.ec2cluster.etcd.internal.api.EtcdId;
import java.util.Optional;
import java.util.Set;

/** The data of this node's etcd. For use by one thread. */
public interface DataDirectory {
  /**
   * The member and cluster of the data; empty if there is no data.
   *
   * @throws io.ec2cluster.EnvironmentException if it cannot be read
   */
  Optional<Identity> identity();

  /**
   * Renames the data, while etcd does not run, so that it starts without any. Nothing is deleted.
   */
  void moveAside();

  /** The client URLs of all members when this data last served; none if they were not noted. */
  Set<String> notedMembers();

  /** Notes them with the data, so that a copy knows its original. It never fails. */
  void noteMembers(Set<String> clientUrls);

  /**
   * The member and cluster of some data.
   *
   * @param memberId the member
   * @param clusterId its cluster
   */
  record Identity(EtcdId memberId, EtcdId clusterId) {}
}
