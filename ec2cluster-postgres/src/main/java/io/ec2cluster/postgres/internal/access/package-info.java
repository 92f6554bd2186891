/** What lets applications in: their lines in {@code pg_hba.conf}, users and databases. */
@NullMarked
package io.ec2cluster.postgres.internal.access;

import org.jspecify.annotations.NullMarked;
