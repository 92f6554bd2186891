/**
 * Lets the long tests take turns. {@link io.ec2cluster.ring.Ring} says which ones run, and {@link
 * io.ec2cluster.ring.Lanes} runs them.
 */
@NullMarked
package io.ec2cluster.ring;

import org.jspecify.annotations.NullMarked;
