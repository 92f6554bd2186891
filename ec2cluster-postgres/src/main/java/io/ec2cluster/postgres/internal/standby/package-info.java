/**
 * Standby clusters: a node that follows another cluster's repository, its promotion, and the notes
 * by which the two clusters keep from both taking writes.
 */
@NullMarked
package io.ec2cluster.postgres.internal.standby;

import org.jspecify.annotations.NullMarked;
