package io.ec2cluster.internal.cloud.aws.s3;

import io.ec2cluster.aws.AwsCall;
import io.ec2cluster.aws.AwsCloud;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;

/** Asks whether a bucket keeps what is deleted or overwritten. */
public final class S3Versioning {
  private S3Versioning() {}

  /** A bucket that never had versioning has no status (API Reference, GetBucketVersioning). */
  public static boolean isEnabled(AwsCloud aws, String bucket) {
    S3Client client = S3Objects.client(aws);
    return aws.retry()
        .run(
            AwsCall.reading("read the versioning of s3://" + bucket, "s3:GetBucketVersioning"),
            earlier ->
                client.getBucketVersioning(request -> request.bucket(bucket)).status()
                    == BucketVersioningStatus.ENABLED);
  }
}
