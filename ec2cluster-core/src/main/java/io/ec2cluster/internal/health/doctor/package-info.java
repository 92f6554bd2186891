/** The command {@code doctor}: core's own inspections, and how inspections are run. */
@NullMarked
package io.ec2cluster.internal.health.doctor;

import org.jspecify.annotations.NullMarked;
