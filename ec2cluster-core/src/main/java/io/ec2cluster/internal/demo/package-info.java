/**
 * The common part of the engines' demonstrations: nodes on loopback addresses, each run as a
 * separate process, a standard show for engines with one primary, and demos that are left running.
 */
@NullMarked
package io.ec2cluster.internal.demo;

import org.jspecify.annotations.NullMarked;
