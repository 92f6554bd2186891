package io.ec2cluster.elb.internal.balancer.aws;

import io.ec2cluster.elb.internal.balancer.Target;

/**
 * A member in an answer of a load balancer.
 *
 * @param target what the load balancer says about it
 * @param known whether the load balancer knows its state; if not, the target is out of service
 */
record ObservedTarget(Target target, boolean known) {}
