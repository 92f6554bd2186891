/**
 * The inspections and findings of {@code ec2cluster doctor}, and the health checks of a cluster.
 */
@NullMarked
package io.ec2cluster.doctor;

import org.jspecify.annotations.NullMarked;
