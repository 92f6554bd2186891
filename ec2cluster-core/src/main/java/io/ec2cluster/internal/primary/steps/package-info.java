/** The steps and checks that several plans share. */
@NullMarked
package io.ec2cluster.internal.primary.steps;

import org.jspecify.annotations.NullMarked;
