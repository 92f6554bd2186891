/**
 * Restarts behind a load balancer without falling below a quorum. This package declares the
 * operations. {@code internal.turn} decides who may leave, by what {@code internal.ledger} and
 * {@code internal.balancer} say. {@code internal.restart} carries it out.
 */
@NullMarked
package io.ec2cluster.elb;

import org.jspecify.annotations.NullMarked;
