/** Decides whether this node may become the primary. Begin with {@code PrimaryAdmission}. */
@NullMarked
package io.ec2cluster.internal.primary.admission;

import org.jspecify.annotations.NullMarked;
