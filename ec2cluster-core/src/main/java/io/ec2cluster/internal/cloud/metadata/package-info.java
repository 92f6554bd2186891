/** Reads a node's metadata from a file. */
@NullMarked
package io.ec2cluster.internal.cloud.metadata;

import org.jspecify.annotations.NullMarked;
