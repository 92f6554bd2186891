/** The context that operations run in: this node's cluster, names, back end and settings. */
@NullMarked
package io.ec2cluster.internal.plan.context;

import org.jspecify.annotations.NullMarked;
