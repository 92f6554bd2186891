/** The calls of the AWS back end: Route 53, EC2, S3, SSM and the instance metadata service. */
@NullMarked
package io.ec2cluster.internal.cloud.aws;

import org.jspecify.annotations.NullMarked;
