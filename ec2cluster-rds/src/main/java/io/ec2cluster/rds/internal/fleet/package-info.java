/** Reads a fleet, and decides what belongs to it. */
@NullMarked
package io.ec2cluster.rds.internal.fleet;

import org.jspecify.annotations.NullMarked;
