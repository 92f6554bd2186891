@NullMarked
package io.ec2cluster.elb.internal.turn;

import org.jspecify.annotations.NullMarked;
