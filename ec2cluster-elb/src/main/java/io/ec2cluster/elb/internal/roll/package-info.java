/** The same restart on every instance of a fleet, controlled and watched from one place. */
@NullMarked
package io.ec2cluster.elb.internal.roll;

import org.jspecify.annotations.NullMarked;
