/** How much room is left on a node's disks, and what follows from that. */
@NullMarked
package io.ec2cluster.internal.os.disk;

import org.jspecify.annotations.NullMarked;
