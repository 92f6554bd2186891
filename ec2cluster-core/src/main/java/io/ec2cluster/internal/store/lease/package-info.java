/** The protocol and stored form of a lease, which timed locks and elections share. */
@NullMarked
package io.ec2cluster.internal.store.lease;

import org.jspecify.annotations.NullMarked;
