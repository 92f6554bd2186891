package io.ec2cluster.rds.internal.run;

import io.ec2cluster.rds.internal.api.ClassChangeTime;
import io.ec2cluster.rds.internal.api.DbInstance;
import io.ec2cluster.rds.internal.settings.ReplicaSettings;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * One cluster, on AWS or simulated. Changes refer to the latest snapshot, return as soon as they
 * have begun, and may be repeated. They return false if RDS cannot make them yet.
 */
public interface FleetAccess {

  /** Throws only if RDS itself cannot be asked. */
  Snapshot read() throws InterruptedException;

  /**
   * Leads readers to these instances alone. Without any, it only takes out those that are left out.
   *
   * @param leftOut replicas that other commands must not add either
   */
  boolean route(String name, List<String> members, Set<String> leftOut) throws InterruptedException;

  boolean create(ReplicaSettings replica, Map<String, String> tags) throws InterruptedException;

  boolean tag(DbInstance instance, Map<String, String> tags) throws InterruptedException;

  boolean changeClass(DbInstance instance, String to, ClassChangeTime when)
      throws InterruptedException;

  /** Restores the master from a snapshot. */
  boolean restore(String snapshot) throws InterruptedException;

  boolean promote(DbInstance replica) throws InterruptedException;

  /** Deletes a replica, unless it has changed since the snapshot. */
  boolean delete(DbInstance replica) throws InterruptedException;
}
