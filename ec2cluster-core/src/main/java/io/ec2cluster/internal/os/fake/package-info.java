/** A clock, programs and ports for tests. */
@NullMarked
package io.ec2cluster.internal.os.fake;

import org.jspecify.annotations.NullMarked;
