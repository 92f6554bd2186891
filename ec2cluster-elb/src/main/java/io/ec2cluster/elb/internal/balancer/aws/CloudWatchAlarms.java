package io.ec2cluster.elb.internal.balancer.aws;

import com.google.common.base.Suppliers;
import io.ec2cluster.aws.AwsCall;
import io.ec2cluster.aws.AwsCloud;
import io.ec2cluster.elb.internal.roll.ReleaseAlarms.Alarm;
import io.ec2cluster.internal.cloud.aws.AwsService;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import software.amazon.awssdk.services.cloudwatch.CloudWatchClient;
import software.amazon.awssdk.services.cloudwatch.model.AlarmType;
import software.amazon.awssdk.services.cloudwatch.model.CompositeAlarm;
import software.amazon.awssdk.services.cloudwatch.model.DescribeAlarmsResponse;
import software.amazon.awssdk.services.cloudwatch.model.MetricAlarm;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataQuery;
import software.amazon.awssdk.services.cloudwatch.model.MetricStat;
import software.amazon.awssdk.services.cloudwatch.model.StateValue;

/**
 * Reads alarms of CloudWatch. Too little data raises none, because a load balancer reports its
 * errors only while there are some.
 */
public final class CloudWatchAlarms {
  private static final Duration RETRY_DEADLINE = Duration.ofSeconds(30);

  private final AwsService<CloudWatchClient> aws;

  public CloudWatchAlarms(AwsCloud cloud) {
    this.aws =
        new AwsService<>(
            Suppliers.memoize(
                () -> cloud.clients().regional("CloudWatch", CloudWatchClient.builder())),
            cloud.retry().atMost(RETRY_DEADLINE));
  }

  /** Those of up to 100 names that exist. Composite alarms are returned only if asked for. */
  public List<Alarm> read(List<String> names) {
    return aws.run(
        AwsCall.reading("read the alarms " + names, "cloudwatch:DescribeAlarms"),
        service ->
            service
                .describeAlarmsPaginator(request ->
                    request
                        .alarmNames(names)
                        .alarmTypes(AlarmType.METRIC_ALARM, AlarmType.COMPOSITE_ALARM))
                .stream()
                .flatMap(CloudWatchAlarms::alarms)
                .toList());
  }

  private static Stream<Alarm> alarms(DescribeAlarmsResponse page) {
    return Stream.concat(
        page.metricAlarms().stream().map(CloudWatchAlarms::of),
        page.compositeAlarms().stream().map(CloudWatchAlarms::of));
  }

  private static Alarm of(CompositeAlarm alarm) {
    return new Alarm(
        alarm.alarmName(),
        raised(alarm.stateValue(), alarm.stateReason()),
        Optional.empty(),
        AlarmRule.names(String.valueOf(alarm.alarmRule())));
  }

  /**
   * An alarm on an expression has its period in the metrics that the expression uses, or beside the
   * expression (API reference, MetricDataQuery).
   */
  private static Alarm of(MetricAlarm alarm) {
    Optional<Integer> period =
        Stream.concat(
                Stream.ofNullable(alarm.period()),
                alarm.metrics().stream().flatMap(CloudWatchAlarms::periods))
            .filter(seconds -> seconds > 0)
            .max(Comparator.naturalOrder());
    int points =
        Stream.of(alarm.datapointsToAlarm(), alarm.evaluationPeriods())
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(1);
    return new Alarm(
        alarm.alarmName(),
        raised(alarm.stateValue(), alarm.stateReason()),
        period.map(seconds -> Duration.ofSeconds(seconds).multipliedBy(points)),
        List.of());
  }

  private static Stream<Integer> periods(MetricDataQuery query) {
    return Stream.concat(
        Stream.ofNullable(query.period()),
        Stream.ofNullable(query.metricStat()).map(MetricStat::period).filter(Objects::nonNull));
  }

  private static Optional<String> raised(StateValue state, String reason) {
    return state == StateValue.ALARM ? Optional.of(String.valueOf(reason)) : Optional.empty();
  }
}
