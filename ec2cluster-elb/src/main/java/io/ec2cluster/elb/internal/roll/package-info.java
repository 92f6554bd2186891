/** What stops a bad release: watching the restarted instances, and rolling them back. */
@NullMarked
package io.ec2cluster.elb.internal.roll;

import org.jspecify.annotations.NullMarked;
