/** The grammar of {@code pg_hba.conf}, by which a line is judged before a server reads it. */
@NullMarked
package io.ec2cluster.postgres.internal.hba;

import org.jspecify.annotations.NullMarked;
