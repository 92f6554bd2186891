/** The operations that core supplies for every role engine, from init to leave. */
@NullMarked
package io.ec2cluster.internal.commands.role;

import org.jspecify.annotations.NullMarked;
