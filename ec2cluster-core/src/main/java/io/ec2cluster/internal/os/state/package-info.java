/** The files that ec2cluster keeps about a node. */
@NullMarked
package io.ec2cluster.internal.os.state;

import org.jspecify.annotations.NullMarked;
