/** Planned work: reload and restart, on this node or on all. */
@NullMarked
package io.ec2cluster.internal.commands.maintenance;

import org.jspecify.annotations.NullMarked;
