package io.ec2cluster.rds.internal.readers;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.Time;
import io.ec2cluster.rds.internal.api.AwsClientFactory;
import io.ec2cluster.rds.internal.api.CloudWatchApi;
import io.ec2cluster.rds.internal.api.CloudWatchApi.Metric;
import io.ec2cluster.rds.internal.fleet.Fleet;
import io.ec2cluster.rds.internal.settings.RdsClusterSettings;
import io.ec2cluster.spi.OperationContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the lags of a cluster's replicas, with one request for all. For use by one thread. */
final class LagReader {
  /** RDS reports a new value only once a minute. */
  private static final Duration VALID = Duration.ofSeconds(30);

  /** Commands go on without the lags, so an outage of CloudWatch must not hold them up for long. */
  private static final Duration RETRY_DEADLINE = Duration.ofSeconds(5);

  private final CloudWatchApi cloudWatch;
  private final Duration limit;
  private final Time time;
  private @Nullable ReplicaLags last;
  private long readAt;

  LagReader(OperationContext context, RdsClusterSettings cluster) {
    this.cloudWatch =
        AwsClientFactory.openCloudWatch(context, cluster.region()).retryingAtMost(RETRY_DEADLINE);
    this.limit = cluster.maxLag();
    this.time = context.time();
  }

  ReplicaLags read(Fleet fleet) {
    if (limit.isZero() || fleet.others().isEmpty()) {
      return new ReplicaLags(limit, Map.of(), Optional.empty());
    }
    if (last == null || time.nanos() - readAt > VALID.toNanos()) {
      last = ask(List.copyOf(fleet.others().keySet()));
      readAt = time.nanos();
    }
    return last;
  }

  private ReplicaLags ask(List<String> replicas) {
    try {
      return new ReplicaLags(limit, cloudWatch.newest(Metric.LAG, replicas), Optional.empty());
    } catch (EnvironmentException unknown) {
      return new ReplicaLags(limit, Map.of(), Optional.of(String.valueOf(unknown.getMessage())));
    }
  }
}
