package io.ec2cluster.etcd.internal.group;

/** Selects Auto Scaling groups. */
public sealed interface ScalingQuery {
  /** What is said if the query finds nothing. */
  String words();

  /** The group with a name. */
  record Named(String name) implements ScalingQuery {
    @Override
    public String words() {
      return "auto-scaling-group: found '" + name + "', and there is no such group";
    }
  }

  /** All groups of a CloudFormation stack. */
  record OfStack(String stack) implements ScalingQuery {
    @Override
    public String words() {
      return "stack: found '" + stack + "', and no Auto Scaling group has the tag of such a stack";
    }
  }
}
