/**
 * Where a cluster's role record, primary name and pool are stored: in the zone (format 1), or in
 * one item of the table, of which the zone is a mirror (format 2).
 *
 * <p>The <i>zone</i> is the Route 53 hosted zone, and the <i>table</i> is the coordination table in
 * DynamoDB. The <i>item</i> holds the heartbeat lease, and in format 2 also the three records
 * above, which are called its <i>names</i>. The store that <i>decides</i> is the one whose records
 * count. Begin with {@code RoleStorage}.
 */
@NullMarked
package io.ec2cluster.internal.store;

import org.jspecify.annotations.NullMarked;
