/** {@code demo elb}: rolls of small web services behind HAProxy on this machine. */
@NullMarked
package io.ec2cluster.elb.internal.demo;

import org.jspecify.annotations.NullMarked;
