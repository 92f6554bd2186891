/** Which node is the primary, and how that changes. Begin with {@code RolePhase}. */
@NullMarked
package io.ec2cluster.internal.primary;

import org.jspecify.annotations.NullMarked;
