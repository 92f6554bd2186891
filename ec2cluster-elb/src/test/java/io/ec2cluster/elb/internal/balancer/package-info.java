/** What every load balancer has to keep to. */
@NullMarked
package io.ec2cluster.elb.internal.balancer;

import org.jspecify.annotations.NullMarked;
