/** Small texts in a bucket of S3. */
@NullMarked
package io.ec2cluster.internal.cloud.aws.s3;

import org.jspecify.annotations.NullMarked;
