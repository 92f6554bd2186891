package io.ec2cluster.elb.internal.balancer.aws;

import io.ec2cluster.aws.AwsCall;
import io.ec2cluster.aws.AwsRetry;
import io.ec2cluster.internal.cloud.aws.AwsService;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingInstanceDetails;

/** Asks EC2 Auto Scaling about this instance and its group. Safe for use by several threads. */
final class ScalingApi {
  private final AwsService<AutoScalingClient> aws;
  private final String self;

  /**
   * Asks about one instance.
   *
   * @param self the instance id
   */
  ScalingApi(Supplier<AutoScalingClient> client, AwsRetry retry, String self) {
    this.aws = new AwsService<>(client, retry);
    this.self = self;
  }

  /** The instance id. */
  String self() {
    return self;
  }

  /** The instance in Auto Scaling; empty if it is in no group. */
  Optional<AutoScalingInstanceDetails> instance() {
    return aws.run(
        AwsCall.reading(
            "find the Auto Scaling group of " + self, "autoscaling:DescribeAutoScalingInstances"),
        service ->
            service
                .describeAutoScalingInstances(request -> request.instanceIds(self))
                .autoScalingInstances()
                .stream()
                .filter(one -> self.equals(one.instanceId()))
                .findFirst());
  }

  /** A group; empty if there is none of this name. */
  Optional<AutoScalingGroup> group(String name) {
    return aws.run(
        AwsCall.reading(
            "describe the Auto Scaling group " + name, "autoscaling:DescribeAutoScalingGroups"),
        service ->
            service
                .describeAutoScalingGroups(request -> request.autoScalingGroupNames(name))
                .autoScalingGroups()
                .stream()
                .filter(one -> name.equals(one.autoScalingGroupName()))
                .findFirst());
  }

  /**
   * Makes a change, and repeats it until it is answered. Other exceptions of the request are passed
   * on.
   */
  void change(AwsCall call, Function<AutoScalingClient, Object> request) {
    aws.run(call, request);
  }
}
