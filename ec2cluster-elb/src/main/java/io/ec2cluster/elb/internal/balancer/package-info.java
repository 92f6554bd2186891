/**
 * Load balancers as a restart needs them, whatever their kind: who is in them, who is in service,
 * and how to change this instance's own membership.
 */
@NullMarked
package io.ec2cluster.elb.internal.balancer;

import org.jspecify.annotations.NullMarked;
