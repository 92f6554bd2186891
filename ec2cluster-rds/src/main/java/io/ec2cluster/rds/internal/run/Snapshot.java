package io.ec2cluster.rds.internal.run;

import com.google.common.collect.Comparators;
import io.ec2cluster.Ec2ClusterException;
import io.ec2cluster.rds.internal.api.CloudWatchApi;
import io.ec2cluster.rds.internal.api.CloudWatchApi.Datapoint;
import io.ec2cluster.rds.internal.api.CloudWatchApi.Metric;
import io.ec2cluster.rds.internal.fleet.Fleet;
import io.ec2cluster.rds.internal.fleet.Ownership;
import io.ec2cluster.rds.internal.plan.ConnectionCount;
import io.ec2cluster.rds.internal.settings.AutoscaleSettings;
import io.ec2cluster.rds.internal.settings.RdsClusterSettings;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * All that a decision depends on. What must outlive a pass is in the instances' tags ({@link
 * Stamp}) or in CloudWatch, so any process can make the next one.
 *
 * @param now when the reading began
 * @param zone the schedule's time zone
 * @param ownership the cluster and its settings
 * @param fleet its instances
 * @param metrics the values of each instance, the newest first; lacks a metric that could not be
 *     read
 * @param routes the pool and the HAProxy file; lacks one that could not be read
 * @param clients the connections of replicas that are being drained, where known
 * @param failures what could not be read
 */
public record Snapshot(
    Instant now,
    ZoneId zone,
    Ownership ownership,
    Fleet fleet,
    Map<Metric, Map<String, List<Datapoint>>> metrics,
    List<Route> routes,
    Map<String, ConnectionCount> clients,
    List<Ec2ClusterException> failures) {

  /** CloudWatch is one or two minutes late. A value that is older than this is stale. */
  static final Duration FRESH = Duration.ofMinutes(5);

  /**
   * A way by which readers reach the instances.
   *
   * @param name for messages
   * @param members where it leads
   * @param current whether it is in force, with the members' present endpoints
   * @param delay for how long after a change it may still lead to a former member
   * @param leftOut the replicas that a command may be leading out of it
   * @param notes about members that are not ours
   */
  public record Route(
      String name,
      Set<String> members,
      boolean current,
      Duration delay,
      Set<String> leftOut,
      List<String> notes) {}

  /** How far back the metrics have to reach. */
  public static Duration window(RdsClusterSettings settings) {
    Duration usual = CloudWatchApi.MAX_DATAPOINT_AGE;
    return Comparators.max(
            usual, settings.autoscale().map(AutoscaleSettings::shrinkAfter).orElse(usual))
        .plus(FRESH);
  }

  RdsClusterSettings settings() {
    return ownership.settings();
  }

  List<Datapoint> history(Metric metric, String id) {
    return metrics.getOrDefault(metric, Map.of()).getOrDefault(id, List.of());
  }

  boolean isWithin(Duration age, Instant time) {
    return !time.isBefore(now.minus(age));
  }

  boolean knowsAllRoutes() {
    return routes.size()
        == Stream.of(settings().pool(), settings().haproxy()).filter(Optional::isPresent).count();
  }

  /** Whether new readers may still be sent to an instance. */
  boolean mayLeadTo(String id) {
    return !knowsAllRoutes()
        || routes.stream().anyMatch(route -> route.members().contains(id) || !route.current());
  }

  Duration routeDelay() {
    return routes.stream().map(Route::delay).reduce(Duration.ZERO, Comparators::max);
  }
}
