/** Moves the role from one node to another: promotion and handover. */
@NullMarked
package io.ec2cluster.internal.primary.transfer;

import org.jspecify.annotations.NullMarked;
