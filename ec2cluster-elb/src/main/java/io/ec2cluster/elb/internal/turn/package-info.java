/**
 * The rules of who may leave a load balancer, and when. They are pure functions of the ledger and
 * of the load balancer's answers. {@link io.ec2cluster.elb.internal.turn.RestartCourse} applies
 * them in order.
 */
@NullMarked
package io.ec2cluster.elb.internal.turn;

import org.jspecify.annotations.NullMarked;
