/** The {@code certificates} commands. */
@NullMarked
package io.ec2cluster.internal.commands.certificates;

import org.jspecify.annotations.NullMarked;
