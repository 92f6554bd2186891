/**
 * A deterministic simulation of leases and elections: the real code on several nodes over a table
 * that fails, one step at a time, replayable from a seed.
 */
@NullMarked
package io.ec2cluster.simulation;

import org.jspecify.annotations.NullMarked;
