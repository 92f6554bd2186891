/**
 * Where a cluster's role record, primary name and pool are stored: in the zone (format 1), or in
 * one item of the table, of which the zone is a mirror (format 2).
 */
@NullMarked
package io.ec2cluster.internal.authority;

import org.jspecify.annotations.NullMarked;
