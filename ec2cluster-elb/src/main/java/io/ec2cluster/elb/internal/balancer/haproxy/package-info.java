/** A backend of HAProxy, controlled by its runtime socket. */
@NullMarked
package io.ec2cluster.elb.internal.balancer.haproxy;

import org.jspecify.annotations.NullMarked;
