/** Moving databases into this cluster from another server: the {@code migrate} commands. */
@NullMarked
package io.ec2cluster.postgres.internal.migration;

import org.jspecify.annotations.NullMarked;
