package io.ec2cluster.rds.internal.plan;

import io.ec2cluster.DeadlineException;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.rds.internal.api.AwsClientFactory;
import io.ec2cluster.rds.internal.api.CloudWatchApi;
import io.ec2cluster.rds.internal.api.CloudWatchApi.Metric;
import io.ec2cluster.rds.internal.api.DbInstance;
import io.ec2cluster.rds.internal.fleet.FleetWaiter;
import io.ec2cluster.rds.internal.plan.ConnectionCounter.Count;
import io.ec2cluster.rds.internal.settings.DrainSettings;
import io.ec2cluster.rds.internal.settings.RdsClusterSettings;
import io.ec2cluster.spi.OperationContext;
import io.ec2cluster.spi.Step;
import io.ec2cluster.spi.StepContext;
import io.ec2cluster.spi.TimeLimit;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Waits until nobody is connected to a replica before it is deleted. Connection pools seldom close
 * their connections, so idle ones hold it only until the deadline.
 *
 * @param settings how long to wait
 * @param bySql counts by SQL, if an account for that is configured
 * @param byCloudWatch counts otherwise
 * @param waiter polls and pauses
 */
public record ConnectionDrain(
    DrainSettings settings,
    Optional<ConnectionCounter> bySql,
    ConnectionCounter byCloudWatch,
    FleetWaiter waiter) {
  /** The wait for a cluster, if one is configured. */
  public static Optional<ConnectionDrain> find(
      OperationContext context, RdsClusterSettings cluster, FleetWaiter waiter) {
    return cluster
        .drain()
        .map(
            drain ->
                new ConnectionDrain(
                    drain,
                    drain
                        .connections()
                        .map(account -> new SqlConnectionCounter(account, context.time())),
                    new CloudWatchConnections(
                        AwsClientFactory.openCloudWatch(context, cluster.region())),
                    waiter));
  }

  /**
   * The step that waits.
   *
   * @param replica the replica as the plan found it
   */
  Step step(DbInstance replica) {
    return Step.named("drain " + replica.id())
        .description(
            "Wait until nobody is connected to %s, %s at most; counted %s%s"
                .formatted(
                    replica.id(),
                    TimeLimit.rounded(settings.deadline()),
                    counter(replica).description(replica),
                    bySql.isPresent() && !replica.isPostgres()
                        ? " (drain.connections is for PostgreSQL, this is %s)"
                            .formatted(replica.engine())
                        : ""))
        .action(step -> drain(step, replica.id()));
  }

  private ConnectionCounter counter(DbInstance replica) {
    return bySql.isPresent() && replica.isPostgres() ? bySql.get() : byCloudWatch;
  }

  private void drain(StepContext step, String id) throws InterruptedException {
    TimeLimit deadline = TimeLimit.of(step.time(), settings.deadline(), "drain.deadline");
    Instant begun = step.time().now();
    while (true) {
      Optional<DbInstance> replica =
          waiter.poll().find(id).filter(found -> !found.isBeingDeleted());
      if (replica.isEmpty()) {
        return;
      }
      if (replica.get().isInTrouble() || replica.get().endpoint().isEmpty()) {
        step.note("%s is %s: nobody is waited for".formatted(id, replica.get().state()));
        return;
      }
      ConnectionCounter counter = counter(replica.get());
      Optional<Count> count = count(replica.get());
      String message = description(replica.get(), counter, count, begun, step.time().now());

      if (count.isPresent() && count.get().isZeroSince(begun)) {
        step.note(message);
        return;
      }
      if (deadline.isOver()
          && (settings.force() || count.filter(found -> found.isIdle(settings)).isPresent())) {
        step.note(
            "%s. The wait is over, and the deletion closes %s"
                .formatted(
                    message,
                    settings.force() ? "all connections (drain.force)" : "these idle connections"));
        return;
      }
      step.progress(deadline.words(message));
      pauseOrGiveUp(step, deadline, id, message);
    }
  }

  private Optional<Count> count(DbInstance replica) throws InterruptedException {
    try {
      return counter(replica).count(replica);
    } catch (EnvironmentException unknown) {
      throw new EnvironmentException(
          "%s. %s was not deleted, and the same command continues when it is run again"
              .formatted(unknown.getMessage(), replica.id()),
          unknown);
    }
  }

  private void pauseOrGiveUp(StepContext step, TimeLimit deadline, String id, String message) {
    if (deadline.isOver()) {
      throw new DeadlineException(
          "%s were not enough (drain: deadline): %s. %s was not deleted, and no reader is led to it any more; the same command continues when it is run again. To close the connections at the deadline, set drain.force: true"
              .formatted(TimeLimit.rounded(deadline.most()), message, id));
    }
    waiter.pauseWithin(step, deadline.left(), () -> message);
  }

  private static String description(
      DbInstance replica,
      ConnectionCounter counter,
      Optional<Count> count,
      Instant begun,
      Instant now) {
    String counted = counter.description(replica);
    if (count.isEmpty()) {
      return "%s: no number yet %s".formatted(replica.id(), counted);
    }
    Duration age = Duration.between(count.get().at(), now);
    return "%s: %d connections %s ago%s, counted %s"
        .formatted(
            replica.id(),
            count.get().clients(),
            TimeLimit.rounded(age),
            count.get().at().isBefore(begun) ? ", before this wait began" : "",
            counted);
  }

  /**
   * Counts with CloudWatch. This works for every engine, but is a minute or two late.
   *
   * @param cloudWatch reads the numbers
   */
  public record CloudWatchConnections(CloudWatchApi cloudWatch) implements ConnectionCounter {
    @Override
    public Optional<Count> count(DbInstance instance) {
      return Optional.ofNullable(
              cloudWatch.newest(Metric.CONNECTIONS, List.of(instance.id())).get(instance.id()))
          .map(point -> new Count(Math.round(Math.ceil(point.value())), point.at()));
    }

    @Override
    public String description(DbInstance instance) {
      return "by CloudWatch's %s, a minute or two late".formatted(Metric.CONNECTIONS.id());
    }
  }
}
