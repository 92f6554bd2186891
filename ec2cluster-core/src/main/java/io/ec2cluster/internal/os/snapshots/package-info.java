/** Keeps files that never change, such as an engine's snapshots. */
@NullMarked
package io.ec2cluster.internal.os.snapshots;

import org.jspecify.annotations.NullMarked;
