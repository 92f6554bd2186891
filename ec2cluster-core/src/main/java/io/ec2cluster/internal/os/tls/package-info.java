/** A cluster's own certificate authority, and the certificates that it gives to the nodes. */
@NullMarked
package io.ec2cluster.internal.os.tls;

import org.jspecify.annotations.NullMarked;
