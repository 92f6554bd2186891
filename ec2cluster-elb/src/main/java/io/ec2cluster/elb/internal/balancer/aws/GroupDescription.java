package io.ec2cluster.elb.internal.balancer.aws;

import io.ec2cluster.UsageException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ProtocolEnum;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroupIpAddressTypeEnum;

/**
 * The description of a target group.
 *
 * @param arn its ARN
 * @param name its name
 * @param port the port of its targets, unless they are registered with another one
 * @param kind how its targets are registered
 * @param vpc its network
 * @param balancers the ARNs of the load balancers that use it
 * @param quic whether its targets have server ids for QUIC
 */
record GroupDescription(
    String arn,
    String name,
    int port,
    Kind kind,
    Optional<String> vpc,
    List<String> balancers,
    boolean quic) {
  /** How targets are registered. */
  enum Kind {
    INSTANCE,
    IPV4,
    IPV6,
    /** The targets are functions or another load balancer. */
    NO_INSTANCES
  }

  static GroupDescription of(TargetGroup reported) {
    return new GroupDescription(
        reported.targetGroupArn(),
        reported.targetGroupName(),
        number(reported.port()),
        kind(reported),
        Optional.ofNullable(reported.vpcId()),
        List.copyOf(reported.loadBalancerArns()),
        reported.protocol() == ProtocolEnum.QUIC || reported.protocol() == ProtocolEnum.TCP_QUIC);
  }

  /** A group of functions has no port. */
  private static int number(@Nullable Integer port) {
    return port == null ? 0 : port;
  }

  private static Kind kind(TargetGroup reported) {
    return switch (reported.targetType()) {
      case INSTANCE -> Kind.INSTANCE;
      case IP ->
          reported.ipAddressType() == TargetGroupIpAddressTypeEnum.IPV6 ? Kind.IPV6 : Kind.IPV4;
      default -> Kind.NO_INSTANCES;
    };
  }

  /** Whether a load balancer uses it. */
  boolean used() {
    return !balancers.isEmpty();
  }

  /** Whether instances may be members, and can be put back unchanged. */
  boolean isServed() {
    return kind != Kind.NO_INSTANCES && !quic;
  }

  /**
   * Returns this group if instances can be its members.
   *
   * @throws UsageException if they cannot
   */
  GroupDescription requireServed() {
    if (kind == Kind.NO_INSTANCES) {
      throw new UsageException(
          "the target group '%s' holds functions or a load balancer, no instances (%s). Name a target group of type instance or ip"
              .formatted(name, arn));
    }
    if (quic) {
      throw new UsageException(
          "the target group '%s' is one for QUIC (%s): the server ids of its targets are not known here, so that they could not be put back. Restart its instances by another way"
              .formatted(name, arn));
    }
    return this;
  }
}
