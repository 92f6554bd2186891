/** The conditional writes by which a node gets, moves or gives up the role, and their rules. */
@NullMarked
package io.ec2cluster.internal.primary.election;

import org.jspecify.annotations.NullMarked;
