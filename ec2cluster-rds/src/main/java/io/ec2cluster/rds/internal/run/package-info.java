/**
 * Keeps fleets right in passes: each takes a snapshot, decides from it alone, and waits for
 * nothing.
 */
@NullMarked
package io.ec2cluster.rds.internal.run;

import org.jspecify.annotations.NullMarked;
