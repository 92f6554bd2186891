package io.ec2cluster.rds.internal.run;

import com.google.common.collect.Maps;
import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.dns.HostedZone;
import io.ec2cluster.rds.internal.api.CloudWatchApi;
import io.ec2cluster.rds.internal.api.CloudWatchApi.Datapoint;
import io.ec2cluster.rds.internal.api.CloudWatchApi.Metric;
import io.ec2cluster.rds.internal.api.DbInstance;
import io.ec2cluster.rds.internal.api.RdsApi;
import io.ec2cluster.rds.internal.fleet.Fleet;
import io.ec2cluster.rds.internal.fleet.Ownership;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A command repeats requests for as long as the settings allow, reads only what its goal needs, and
 * ends at its first failure.
 */
final class GoalPolicy implements FleetPolicy {
  private final Ownership ownership;
  private final Goal goal;

  /**
   * The {@link Stamp#LEAVE} stamps by id. So a command needs no permission to tag what it deletes,
   * and never counts on a wait that it has not seen itself.
   */
  private final Map<String, String> stamps = new HashMap<>();

  GoalPolicy(Ownership ownership, Goal goal) {
    this.ownership = ownership;
    this.goal = goal;
  }

  @Override
  public HostedZone limited(HostedZone zone) {
    return zone;
  }

  @Override
  public RdsApi deleting(RdsApi rds) {
    return rds;
  }

  @Override
  public void tolerate(Ec2ClusterException failure) {
    throw failure;
  }

  @Override
  public boolean keeps(DbInstance instance, Map<String, String> tags) {
    stamps.put(instance.id(), Objects.requireNonNull(tags.get(Stamp.LEAVE)));
    return true;
  }

  /** The command's own stamps take the place of those of {@code rds run}. */
  @Override
  public Fleet stamped(Fleet fleet) {
    return new Fleet(
        fleet.master().map(this::stamped), Maps.transformValues(fleet.others(), this::stamped));
  }

  private DbInstance stamped(DbInstance instance) {
    Map<String, String> tags = new HashMap<>(instance.tags());
    tags.keySet().removeAll(List.of(Stamp.CREATION, Stamp.HEALTH));
    tags.put(Stamp.LEAVE, stamps.getOrDefault(instance.id(), ""));
    return instance.withTags(tags);
  }

  @Override
  public boolean needsLags(Fleet fleet) {
    return goal.needsLags(ownership, fleet);
  }

  @Override
  public Map<Metric, Map<String, List<Datapoint>>> metrics(
      CloudWatchApi cloudWatch, Fleet fleet, List<String> lagging) {
    return Map.of(
        Metric.LAG,
        cloudWatch
            .retryingAtMost(Throttle.RETRY_DEADLINE)
            .history(Metric.LAG, lagging, CloudWatchApi.MAX_DATAPOINT_AGE));
  }

  @Override
  public boolean countsClients(DbInstance replica, Fleet fleet) {
    return ownership.settings().drain().isPresent() && replica.mayHaveClients();
  }

  @Override
  public Ec2ClusterException uncounted(DbInstance replica, Ec2ClusterException failure) {
    return new EnvironmentException(
        "%s. %s was not deleted, and the same command continues when it is run again"
            .formatted(failure.getMessage(), replica.id()),
        failure);
  }
}
