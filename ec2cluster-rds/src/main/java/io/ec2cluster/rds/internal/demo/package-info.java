/** Runs the controller against a simulated RDS. */
@NullMarked
package io.ec2cluster.rds.internal.demo;

import org.jspecify.annotations.NullMarked;
