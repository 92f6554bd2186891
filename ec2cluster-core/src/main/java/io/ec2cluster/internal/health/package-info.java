/** What is known about a cluster, and what is wrong with it. */
@NullMarked
package io.ec2cluster.internal.health;

import org.jspecify.annotations.NullMarked;
