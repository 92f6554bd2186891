/** The {@code lease} commands, which show, check, release and move the role record. */
@NullMarked
package io.ec2cluster.internal.commands.lease;

import org.jspecify.annotations.NullMarked;
