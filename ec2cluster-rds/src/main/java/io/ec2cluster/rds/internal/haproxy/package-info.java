/** A HAProxy that balances the readers of a cluster: its file is written, checked and loaded. */
@org.jspecify.annotations.NullMarked
package io.ec2cluster.rds.internal.haproxy;
