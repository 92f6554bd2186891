/**
 * The local back end, which offers the same services as the AWS one on a single machine, with files
 * in one directory. Start with {@link io.ec2cluster.internal.cloud.local.LocalCloud}.
 *
 * <pre>
 * DIRECTORY/zone/example.com.zone       the zone, an RFC 1035 master file
 * DIRECTORY/instances/i-1.maindb.json   the state that i-1 has recorded for the cluster maindb
 * DIRECTORY/instances/i-1.role          the role of i-1
 * </pre>
 */
@NullMarked
package io.ec2cluster.internal.cloud.local;

import org.jspecify.annotations.NullMarked;
