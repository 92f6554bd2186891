/** The commands {@code backup} and {@code restore}. */
@NullMarked
package io.ec2cluster.internal.commands.backup;

import org.jspecify.annotations.NullMarked;
