package io.ec2cluster.elb.internal.balancer.aws;

import com.google.common.base.Suppliers;
import io.ec2cluster.aws.AwsCall;
import io.ec2cluster.aws.AwsCloud;
import io.ec2cluster.elb.internal.balancer.Answers;
import io.ec2cluster.elb.internal.balancer.LoadBalancer;
import io.ec2cluster.internal.cloud.aws.AwsService;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import software.amazon.awssdk.services.cloudwatch.CloudWatchClient;
import software.amazon.awssdk.services.cloudwatch.model.Dimension;
import software.amazon.awssdk.services.cloudwatch.model.GetMetricDataRequest;
import software.amazon.awssdk.services.cloudwatch.model.GetMetricDataResponse;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataQuery;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataResult;

/**
 * A load balancer's requests and failures by the minute, as CloudWatch has them. They are counted
 * for all instances together, without health checks, and a minute without any has no data point
 * ("CloudWatch metrics for your Application Load Balancer", and the same for classic ones).
 */
public final class RequestMetrics {
  private static final Duration RETRY_DEADLINE = Duration.ofSeconds(30);
  private static final String TOTAL = "total";
  private static final String FAILED = "failed";

  private final AwsService<CloudWatchClient> aws;
  private final String subject;
  private final List<MetricDataQuery> queries = new ArrayList<>();

  private RequestMetrics(AwsCloud cloud, LoadBalancer balancer) {
    this.aws =
        new AwsService<>(
            Suppliers.memoize(
                () -> cloud.clients().regional("CloudWatch", CloudWatchClient.builder())),
            cloud.retry().atMost(RETRY_DEADLINE));
    this.subject = balancer.id().toString();
  }

  /** Empty for HAProxy, and for network and gateway load balancers, which see no answers. */
  public static Optional<RequestMetrics> of(AwsCloud cloud, LoadBalancer balancer) {
    RequestMetrics metrics = new RequestMetrics(cloud, balancer);
    if (balancer instanceof ClassicBalancer) {
      metrics.addClassic(balancer.id().name());
    } else if (balancer instanceof TargetGroup group) {
      group.description().balancers().stream()
          .filter(arn -> arn.contains(":loadbalancer/app/"))
          .forEach(arn -> metrics.addApplication(arn, group.description().arn()));
    }
    return Optional.of(metrics).filter(any -> !metrics.queries.isEmpty());
  }

  private void addClassic(String name) {
    Map<String, String> of = Map.of("LoadBalancerName", name);
    add(TOTAL, "AWS/ELB", "RequestCount", of);
    add(FAILED, "AWS/ELB", "HTTPCode_Backend_5XX", of);
    add(FAILED, "AWS/ELB", "HTTPCode_ELB_5XX", of);
  }

  /** Broken and late answers are counted only for the load balancer as a whole. */
  private void addApplication(String balancerArn, String groupArn) {
    String balancer = balancerArn.substring(balancerArn.indexOf("/app/") + 1);
    String group = groupArn.substring(groupArn.lastIndexOf(':') + 1);
    Map<String, String> ofGroup = Map.of("LoadBalancer", balancer, "TargetGroup", group);
    String namespace = "AWS/ApplicationELB";
    add(TOTAL, namespace, "RequestCount", ofGroup);
    add(FAILED, namespace, "HTTPCode_Target_5XX_Count", ofGroup);
    add(FAILED, namespace, "HTTPCode_ELB_502_Count", Map.of("LoadBalancer", balancer));
    add(FAILED, namespace, "HTTPCode_ELB_504_Count", Map.of("LoadBalancer", balancer));
  }

  private void add(String kind, String namespace, String name, Map<String, String> dimensions) {
    List<Dimension> sorted =
        new TreeMap<>(dimensions)
            .entrySet().stream()
                .map(one -> Dimension.builder().name(one.getKey()).value(one.getValue()).build())
                .toList();
    queries.add(
        MetricDataQuery.builder()
            .id(kind + queries.size())
            .metricStat(stat ->
                stat.stat("Sum")
                    .period(60)
                    .metric(of -> of.namespace(namespace).metricName(name).dimensions(sorted)))
            .build());
  }

  /** The minutes of a time that have any data, each by its beginning. */
  public NavigableMap<Instant, Answers> read(Instant from, Instant to) {
    GetMetricDataRequest request =
        GetMetricDataRequest.builder()
            .startTime(from)
            .endTime(to)
            .metricDataQueries(queries)
            .build();
    AwsCall call = AwsCall.reading("read the requests of " + subject, "cloudwatch:GetMetricData");
    NavigableMap<Instant, Answers> minutes = new TreeMap<>();
    AwsService.pages(
            token ->
                aws.run(
                    call, api -> api.getMetricData(request.toBuilder().nextToken(token).build())),
            GetMetricDataResponse::nextToken)
        .flatMap(page -> page.metricDataResults().stream())
        .forEach(result -> addTo(minutes, result));
    return minutes;
  }

  private static void addTo(Map<Instant, Answers> minutes, MetricDataResult result) {
    for (int i = 0; i < result.timestamps().size(); i++) {
      long count = Math.round(result.values().get(i));
      minutes.merge(
          result.timestamps().get(i),
          result.id().startsWith(TOTAL) ? new Answers(count, 0) : new Answers(0, count),
          Answers::plus);
    }
  }
}
