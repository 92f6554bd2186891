package io.ec2cluster.rds.internal.run;

import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.dns.HostedZone;
import io.ec2cluster.rds.internal.api.CloudWatchApi;
import io.ec2cluster.rds.internal.api.CloudWatchApi.Datapoint;
import io.ec2cluster.rds.internal.api.CloudWatchApi.Metric;
import io.ec2cluster.rds.internal.api.DbInstance;
import io.ec2cluster.rds.internal.api.RdsApi;
import io.ec2cluster.rds.internal.fleet.Fleet;
import java.util.List;
import java.util.Map;

/** Where {@code rds run} and a command differ in how they read and change a cluster. */
sealed interface FleetPolicy permits RunPolicy, GoalPolicy {
  /** The pool's zone, with the time limit for its requests. */
  HostedZone limited(HostedZone zone);

  /** The client that deletes a replica. */
  RdsApi deleting(RdsApi rds);

  /** Returns if the pass can go on after this failure, and throws it otherwise. */
  void tolerate(Ec2ClusterException failure);

  /** Keeps stamps in memory. Returns false if they are to be written as tags. */
  boolean keeps(DbInstance instance, Map<String, String> tags);

  /** The fleet with the stamps that count. */
  Fleet stamped(Fleet fleet);

  /** Whether lags are needed even without a pool or a proxy. */
  boolean needsLags(Fleet fleet);

  /** The lags of these replicas, and whatever else decisions need. */
  Map<Metric, Map<String, List<Datapoint>>> metrics(
      CloudWatchApi cloudWatch, Fleet fleet, List<String> lagging);

  /** Whether the clients of a departing replica are counted. */
  boolean countsClients(DbInstance replica, Fleet fleet);

  /** The failure to report if they cannot be counted. */
  Ec2ClusterException uncounted(DbInstance replica, Ec2ClusterException failure);
}
