/** A back end in memory, for tests. */
@NullMarked
package io.ec2cluster.internal.cloud.fake;

import org.jspecify.annotations.NullMarked;
