/** Deletes the data volumes that the instances of a group have left behind. */
@NullMarked
package io.ec2cluster.internal.commands.volumes;

import org.jspecify.annotations.NullMarked;
