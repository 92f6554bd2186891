/**
 * Keeps fleets right in passes: each takes a snapshot, decides from it alone, and waits for
 * nothing. {@code rds run} makes passes for ever, and a command until its goal is reached.
 */
@NullMarked
package io.ec2cluster.rds.internal.run;

import org.jspecify.annotations.NullMarked;
