/** Restarts behind a load balancer. The module is open, because core reads its records. */
open module io.ec2cluster.elb {
  requires transitive io.ec2cluster.core;
  requires com.google.common;
  requires jdk.httpserver;
  requires org.slf4j;
  requires software.amazon.awssdk.services.autoscaling;
  requires software.amazon.awssdk.services.cloudwatch;
  requires software.amazon.awssdk.services.ec2;
  requires software.amazon.awssdk.services.elasticloadbalancing;
  requires software.amazon.awssdk.services.elasticloadbalancingv2;

  exports io.ec2cluster.elb;

  provides io.ec2cluster.spi.EngineModule with
      io.ec2cluster.elb.ElbModule;
}
