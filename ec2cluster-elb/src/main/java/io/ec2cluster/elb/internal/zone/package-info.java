/** The floor of each zone. */
@NullMarked
package io.ec2cluster.elb.internal.zone;

import org.jspecify.annotations.NullMarked;
