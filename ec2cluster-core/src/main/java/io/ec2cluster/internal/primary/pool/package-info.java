/** How this node joins and leaves the replica pool, and when the primary stands in. */
@NullMarked
package io.ec2cluster.internal.primary.pool;

import org.jspecify.annotations.NullMarked;
