/** Decides which node may take the role. */
@NullMarked
package io.ec2cluster.internal.primary.candidates;

import org.jspecify.annotations.NullMarked;
