/** The queries {@code status} and {@code failover show}, and the pause of failover. */
@NullMarked
package io.ec2cluster.internal.health.status;

import org.jspecify.annotations.NullMarked;
