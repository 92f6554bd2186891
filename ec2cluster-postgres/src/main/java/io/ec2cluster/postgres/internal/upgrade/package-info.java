/** Changes a cluster's major version in place, for {@code upgrade-major}. */
@NullMarked
package io.ec2cluster.postgres.internal.upgrade;

import org.jspecify.annotations.NullMarked;
