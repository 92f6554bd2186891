/** The {@code node} queries, whose exit codes tell the scripts of a stack's node what to do. */
@NullMarked
package io.ec2cluster.internal.commands.stack;

import org.jspecify.annotations.NullMarked;
