/** Fetches and unpacks the distribution's packages, without installing them. */
@NullMarked
package io.ec2cluster.internal.os.packages;

import org.jspecify.annotations.NullMarked;
