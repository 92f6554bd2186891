/** Recovery from a lost quorum: what the command decides, and what each node does for it. */
@NullMarked
package io.ec2cluster.etcd.internal.recovery;

import org.jspecify.annotations.NullMarked;
