@NullMarked
package io.ec2cluster.elb.internal.roll;

import org.jspecify.annotations.NullMarked;
