/**
 * The ledgers: who is out of a load balancer, and who waits for a turn. There is one small record
 * per load balancer, and each change is conditional on what its writer has read.
 */
@NullMarked
package io.ec2cluster.elb.internal.ledger;

import org.jspecify.annotations.NullMarked;
