/** The configured programs that run before and after the phases of an operation. */
@NullMarked
package io.ec2cluster.internal.plan.hook;

import org.jspecify.annotations.NullMarked;
