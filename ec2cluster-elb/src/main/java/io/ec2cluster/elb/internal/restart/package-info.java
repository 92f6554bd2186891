/**
 * Carries out a restart: applies the moves of a {@link
 * io.ec2cluster.elb.internal.turn.RestartCourse} to load balancers, ledgers and the service.
 */
@NullMarked
package io.ec2cluster.elb.internal.restart;

import org.jspecify.annotations.NullMarked;
