/** Views of a cluster that need more than the client jar has, such as the role record. */
@NullMarked
package io.ec2cluster.internal.health.watch;

import org.jspecify.annotations.NullMarked;
