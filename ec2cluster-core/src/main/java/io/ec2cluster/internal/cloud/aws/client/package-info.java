/** The configuration of AWS clients. */
@NullMarked
package io.ec2cluster.internal.cloud.aws.client;

import org.jspecify.annotations.NullMarked;
