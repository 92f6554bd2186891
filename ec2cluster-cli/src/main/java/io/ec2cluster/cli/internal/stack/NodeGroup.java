package io.ec2cluster.cli.internal.stack;

import io.ec2cluster.RefusedException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import software.amazon.awssdk.services.autoscaling.model.Activity;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;
import software.amazon.awssdk.services.autoscaling.model.Instance;
import software.amazon.awssdk.services.autoscaling.model.LaunchTemplateSpecification;

/** A stack's Auto Scaling group, as it was described a moment ago. */
record NodeGroup(AwsAccount aws, AutoScalingGroup described) {
  /** The stack's own group. One that only has its name is somebody else's. */
  static Optional<NodeGroup> find(AwsAccount aws, DeployedStack stack) {
    return findByName(aws, stack.name())
        .filter(group ->
            group.described.tags().stream()
                .anyMatch(tag ->
                    tag.key().equals("aws:cloudformation:stack-id")
                        && tag.value().equals(stack.id())));
  }

  static Optional<NodeGroup> findByName(AwsAccount aws, String name) {
    return aws
        .call(
            "autoscaling:DescribeAutoScalingGroups",
            () ->
                aws.autoScaling.describeAutoScalingGroups(
                    request -> request.autoScalingGroupNames(name)))
        .autoScalingGroups()
        .stream()
        .findFirst()
        .map(group -> new NodeGroup(aws, group));
  }

  static NodeGroup of(AwsAccount aws, DeployedStack stack) {
    return find(aws, stack)
        .orElseThrow(() ->
            new RefusedException(
                "the stack %s has lost its Auto Scaling group: 'ec2cluster stack delete %1$s' removes the rest"
                    .formatted(stack.name())));
  }

  private String name() {
    return described.autoScalingGroupName();
  }

  List<String> instances() {
    return instances(_ -> true);
  }

  private List<String> instances(Predicate<Instance> wanted) {
    return described.instances().stream()
        .filter(wanted)
        .map(Instance::instanceId)
        .sorted()
        .toList();
  }

  List<String> inService() {
    return instances(instance -> instance.lifecycleStateAsString().equals("InService"));
  }

  List<String> departing() {
    return instances(instance -> instance.lifecycleStateAsString().startsWith("Terminat"));
  }

  List<String> protectedFromScaleIn() {
    return instances(instance -> Boolean.TRUE.equals(instance.protectedFromScaleIn()));
  }

  /** The instances that were not launched as the group would launch one now. */
  List<String> outdated() {
    LaunchTemplateSpecification current = described.launchTemplate();
    return instances(instance ->
        instance.launchTemplate() == null
            || !instance.launchTemplate().launchTemplateId().equals(current.launchTemplateId())
            || !instance.launchTemplate().version().equals(current.version()));
  }

  /** Whether all of its nodes have the data, and none arrives or departs. */
  boolean isSteady() {
    return inService().equals(instances()) && inService().size() == described.desiredCapacity();
  }

  /** The latest launches that have failed, or that a node has abandoned. */
  List<Activity> failures() {
    return activities().stream()
        .filter(activity -> Set.of("Failed", "Cancelled").contains(activity.statusCodeAsString()))
        .toList();
  }

  /** The latest launches and terminations, with those that are under way. */
  List<Activity> activities() {
    return aws.find(
            "autoscaling:DescribeScalingActivities",
            () ->
                aws.autoScaling
                    .describeScalingActivities(
                        request -> request.autoScalingGroupName(name()).maxRecords(20))
                    .activities(),
            "ValidationError")
        .orElse(List.of());
  }

  void show(Consumer<String> printer) {
    described
        .instances()
        .forEach(instance ->
            printer.accept(instance.instanceId() + " " + instance.lifecycleStateAsString()));
  }

  /** Begins the departure of a node, unless the group is busy. The group launches another. */
  boolean replace(String instance) {
    return aws.find(
            "autoscaling:TerminateInstanceInAutoScalingGroup",
            () -> {
              // An earlier attempt may have lost only its answer.
              boolean serves =
                  findByName(aws, name())
                      .filter(now -> now.inService().contains(instance))
                      .isPresent();
              if (serves) {
                aws.autoScaling.terminateInstanceInAutoScalingGroup(
                    request -> request.instanceId(instance).shouldDecrementDesiredCapacity(false));
              }
              return serves;
            },
            "ScalingActivityInProgress")
        .isPresent();
  }

  /** Whether its deletion has begun. AWS sets a status only then. */
  boolean isEnding() {
    return described.status() != null;
  }

  /** Begins to end all instances, whatever protects them. */
  void delete() {
    if (!isEnding()) {
      aws.unless(
          "autoscaling:DeleteAutoScalingGroup",
          () ->
              aws.autoScaling.deleteAutoScalingGroup(
                  request -> request.autoScalingGroupName(name()).forceDelete(true)),
          error -> String.valueOf(error.errorMessage()).contains("not found"));
    }
  }
}
