/** Access to the instance metadata service. */
@NullMarked
package io.ec2cluster.internal.cloud.aws.imds;

import org.jspecify.annotations.NullMarked;
