package io.ec2cluster.elb.internal.balancer.aws;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.RefusedException;
import io.ec2cluster.Time;
import io.ec2cluster.aws.AwsCloud;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.elb.internal.balancer.Answers;
import io.ec2cluster.elb.internal.balancer.BalancerId;
import io.ec2cluster.elb.internal.balancer.LoadBalancer;
import io.ec2cluster.elb.internal.balancer.Target;
import io.ec2cluster.elb.internal.balancer.Target.State;
import io.ec2cluster.elb.internal.roll.ReleaseAlarms;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.testing.standin.MotoExtension;
import io.ec2cluster.testing.standin.MotoServer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.services.cloudwatch.CloudWatchClient;
import software.amazon.awssdk.services.cloudwatch.model.Dimension;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataQuery;
import software.amazon.awssdk.services.cloudwatch.model.MetricDatum;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Instance;
import software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient;
import software.amazon.awssdk.services.elasticloadbalancing.model.Listener;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Action;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetDescription;

/**
 * The same calls against an implementation of AWS's APIs that is not ours; it knows neither
 * draining nor several ports. More instances, and more load balancers, than it puts on a page.
 */
@Tag("ci")
@ExtendWith(MotoExtension.class)
class MotoIT {
  private static final String REGION = "eu-central-1";

  /** moto's pages of classic load balancers hold 50. */
  private static final int LOAD_BALANCERS = 60;

  private final String name = "w" + UUID.randomUUID().toString().substring(0, 8);
  private final Map<String, String> environment;
  private final AwsCloud admin;
  private List<String> ids = List.of();

  MotoIT(MotoServer moto) {
    environment = moto.environment(REGION);
    admin = cloud("i-admin");
  }

  private AwsCloud cloud(String instance) {
    return AwsCloud.builder(
            ClusterSettings.of(
                "web",
                ClusterSettings.CloudKind.AWS,
                Optional.empty(),
                ClusterSettings.Dns.of("Z1", "primary.example.com", Optional.empty())))
        .environment(environment)
        .metadata(() -> InstanceMetadata.of(Map.of("instance-id", instance)))
        .build();
  }

  @BeforeEach
  void create() {
    Ec2Client ec2 = admin.clients().ec2();
    ids =
        ec2
            .runInstances(
                r -> r.imageId(MotoServer.IMAGE).instanceType("t3.micro").minCount(3).maxCount(3))
            .instances()
            .stream()
            .map(Instance::instanceId)
            .toList();
  }

  @AfterEach
  void close() {
    admin.clients().ec2().terminateInstances(r -> r.instanceIds(ids));
    admin.close();
  }

  @Test
  void alarmIsRefusedIfItIsMissingRaisedOrSlowerThanTheWatch() {
    ReleaseAlarms alarms = new ReleaseAlarms(List.of(name), new CloudWatchAlarms(admin)::read);
    Duration enough = Duration.ofMinutes(5);
    assertThatThrownBy(() -> alarms.requireUsable(enough))
        .hasMessageContaining("elb.alarms: found");

    CloudWatchClient cloudWatch =
        admin.clients().regional("CloudWatch", CloudWatchClient.builder());
    cloudWatch.putMetricAlarm(r ->
        r.alarmName(name)
            .namespace("AWS/ApplicationELB")
            .metricName("HTTPCode_Target_5XX_Count")
            .statistic("Sum")
            .period(60)
            .evaluationPeriods(3)
            .datapointsToAlarm(2)
            .threshold(1.0)
            .comparisonOperator("GreaterThanThreshold"));
    alarms.requireUsable(Duration.ofSeconds(121));
    assertThatThrownBy(() -> alarms.requireUsable(Duration.ofMinutes(2)))
        .hasMessageContaining("elb.watch");

    cloudWatch.setAlarmState(r -> r.alarmName(name).stateValue("ALARM").stateReason("7 errors"));
    assertThatThrownBy(() -> alarms.requireUsable(enough))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("7 errors");
  }

  @Test
  void alarmOnAQueryHasItsPeriodBesideTheExpression() {
    admin
        .clients()
        .regional("CloudWatch", CloudWatchClient.builder())
        .putMetricAlarm(r ->
            r.alarmName(name)
                .metrics(
                    MetricDataQuery.builder()
                        .id("q")
                        .expression("SELECT MAX(x) FROM y")
                        .period(300)
                        .build())
                .evaluationPeriods(3)
                .threshold(1.0)
                .comparisonOperator("GreaterThanThreshold"));

    assertThat(new CloudWatchAlarms(admin).read(List.of(name)).getFirst().delay())
        .contains(Duration.ofMinutes(15));
  }

  @Test
  void requestsOfATargetGroupAreReadByTheMinute() {
    String arn = "arn:aws:elasticloadbalancing:%s:123456789012:".formatted(REGION);
    Dimension balancer =
        Dimension.builder().name("LoadBalancer").value("app/" + name + "/1").build();
    Dimension group = Dimension.builder().name("TargetGroup").value("targetgroup/web/2").build();
    Dimension other = group.copy(same -> same.value("targetgroup/api/3"));
    Instant minute = Instant.now().truncatedTo(ChronoUnit.MINUTES).minusSeconds(300);
    putMetric("RequestCount", minute, 100, balancer, group);
    putMetric("HTTPCode_Target_5XX_Count", minute, 7, balancer, group);
    putMetric("HTTPCode_Target_5XX_Count", minute, 50, balancer, other);
    putMetric("HTTPCode_ELB_502_Count", minute, 2, balancer);
    TargetGroup web =
        new TargetGroup(
            new GroupDescription(
                arn + group.value(),
                "web",
                80,
                GroupDescription.Kind.INSTANCE,
                Optional.empty(),
                List.of(arn + "loadbalancer/" + balancer.value()),
                false),
            new OwnIdentity("i-1", List.of()),
            new TargetGroupApi(
                () -> {
                  throw new AssertionError("only CloudWatch is asked");
                },
                admin.retry()),
            new InstanceApi(() -> admin.clients().ec2(), admin.retry()),
            Time.system());

    assertThat(RequestMetrics.of(admin, web).orElseThrow().read(minute, minute.plusSeconds(120)))
        .containsExactly(Map.entry(minute, new Answers(100, 9)));
  }

  private void putMetric(String metric, Instant at, double value, Dimension... dimensions) {
    admin
        .clients()
        .regional("CloudWatch", CloudWatchClient.builder())
        .putMetricData(r ->
            r.namespace("AWS/ApplicationELB")
                .metricData(
                    MetricDatum.builder()
                        .metricName(metric)
                        .timestamp(at)
                        .value(value)
                        .dimensions(dimensions)
                        .build()));
  }

  @Test
  void classicLoadBalancer() throws InterruptedException {
    ElasticLoadBalancingClient classic =
        admin.clients().regional("Elastic Load Balancing", ElasticLoadBalancingClient.builder());
    for (int i = 0; i < LOAD_BALANCERS; i++) {
      String each = name + "-" + i;
      classic.createLoadBalancer(r ->
          r.loadBalancerName(each)
              .availabilityZones(REGION + "a")
              .listeners(
                  Listener.builder()
                      .protocol("http")
                      .loadBalancerPort(80)
                      .instancePort(80)
                      .build()));
    }
    String last = name + "-" + (LOAD_BALANCERS - 1);
    classic.modifyLoadBalancerAttributes(r ->
        r.loadBalancerName(last)
            .loadBalancerAttributes(a -> a.connectionDraining(d -> d.enabled(true).timeout(7))));
    for (String id : ids) {
      classic.registerInstancesWithLoadBalancer(r ->
          r.loadBalancerName(last)
              .instances(
                  software.amazon.awssdk.services.elasticloadbalancing.model.Instance.builder()
                      .instanceId(id)
                      .build()));
    }

    live(BalancerId.parse("classic/" + last), Duration.ofSeconds(7));
  }

  @Test
  void targetGroup() throws InterruptedException {
    ElasticLoadBalancingV2Client groups =
        admin
            .clients()
            .regional("Elastic Load Balancing v2", ElasticLoadBalancingV2Client.builder());
    String vpc = admin.clients().ec2().describeVpcs().vpcs().get(0).vpcId();
    List<String> subnets =
        admin.clients().ec2().describeSubnets().subnets().stream()
            .map(subnet -> subnet.subnetId())
            .toList();
    String arn =
        groups
            .createTargetGroup(r -> r.name(name).protocol("HTTP").port(80).vpcId(vpc))
            .targetGroups()
            .get(0)
            .targetGroupArn();
    String balancer =
        groups
            .createLoadBalancer(r -> r.name(name).subnets(subnets))
            .loadBalancers()
            .get(0)
            .loadBalancerArn();
    groups.createListener(r ->
        r.loadBalancerArn(balancer)
            .protocol("HTTP")
            .port(80)
            .defaultActions(Action.builder().type("forward").targetGroupArn(arn).build()));
    for (String id : ids) {
      groups.registerTargets(r ->
          r.targetGroupArn(arn).targets(TargetDescription.builder().id(id).port(8080).build()));
    }

    live(BalancerId.parse("tg/" + arn), Duration.ofMinutes(5));
    live(BalancerId.parse("tg/" + name), Duration.ofMinutes(5));
  }

  private void live(BalancerId id, Duration drainDelay) throws InterruptedException {
    try (AwsCloud cloud = cloud(ids.get(0))) {
      AwsBalancers balancers = new AwsBalancers(cloud, Time.system());
      LoadBalancer one = balancers.open(id);
      List<Target> before = one.targets();
      assertThat(before).extracting(Target::instance).containsExactlyInAnyOrderElementsOf(ids);
      assertThat(before).extracting(Target::state).containsOnly(State.IN_SERVICE);
      assertThat(balancers.own()).extracting(LoadBalancer::id).containsExactly(one.id());
      assertThat(one.drainDelay()).isEqualTo(drainDelay);
      assertThat(one.terminated(new HashSet<>(ids))).isEmpty();
      assertThat(one.zones(new HashSet<>(ids))).containsOnlyKeys(ids).containsValue(REGION + "a");
      assertThat(one.addresses(new HashSet<>(ids))).containsOnlyKeys(ids);

      Target own =
          before.stream()
              .filter(target -> target.instance().equals(one.self()))
              .findFirst()
              .orElseThrow();
      one.deregister(List.of(own.membership()));
      one.deregister(List.of(own.membership()));
      assertThat(one.targets()).extracting(Target::instance).doesNotContain(one.self()).hasSize(2);

      one.register(List.of(own.membership()));
      assertThat(Set.copyOf(one.targets())).isEqualTo(Set.copyOf(before));
    }
  }
}
