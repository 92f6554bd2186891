/** The leader elections of applications, on top of leases. */
@NullMarked
package io.ec2cluster.internal.store.leader;

import org.jspecify.annotations.NullMarked;
