/**
 * The AWS back end, and the clients that it uses. Begin with {@link io.ec2cluster.aws.AwsCloud}.
 */
@NullMarked
package io.ec2cluster.aws;

import org.jspecify.annotations.NullMarked;
