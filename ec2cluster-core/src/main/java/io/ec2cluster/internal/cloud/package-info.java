/** The back ends: AWS, one machine's directory, and fakes in memory. */
@NullMarked
package io.ec2cluster.internal.cloud;

import org.jspecify.annotations.NullMarked;
