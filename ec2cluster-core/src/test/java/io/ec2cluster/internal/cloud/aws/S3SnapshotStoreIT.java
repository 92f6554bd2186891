package io.ec2cluster.internal.cloud.aws;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.hash.Hashing;
import io.ec2cluster.EnvironmentException;
import io.ec2cluster.RefusedException;
import io.ec2cluster.aws.AwsCloud;
import io.ec2cluster.internal.os.fake.FakeTime;
import io.ec2cluster.internal.os.snapshots.SnapshotStore;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.testing.standin.MotoExtension;
import io.ec2cluster.testing.standin.MotoServer;
import io.ec2cluster.testing.standin.TestSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;

/** What etcd's tests of the store leave out: files that need several parts. */
@Tag("ci")
@ExtendWith(MotoExtension.class)
class S3SnapshotStoreIT {
  /** The smallest that S3 takes. */
  private static final int PART = 5 << 20;

  @Test
  void aLargeFileGoesInPartsAndARefusedOneLeavesNone(MotoServer moto, @TempDir Path folder)
      throws IOException {
    byte[] bytes = new byte[2 * PART + 17];
    new Random(1).nextBytes(bytes);
    Path file = Files.write(folder.resolve("file"), bytes);
    Map<String, String> facts = Map.of("sha256", Hashing.sha256().hashBytes(bytes).toString());
    String bucket = "bucket-" + UUID.randomUUID();
    try (AwsCloud cloud =
        AwsCloud.builder(TestSettings.onAws())
            .environment(moto.environment("us-east-1"))
            .metadata(() -> InstanceMetadata.of(Map.of("instance-id", "i-self")))
            .time(new FakeTime())
            .build()) {
      S3Client client = S3SnapshotStore.client(cloud);
      SnapshotStore store = new S3SnapshotStore(() -> client, cloud.retry(), bucket, "db/", PART);
      assertThatThrownBy(store::list).as("no bucket").isInstanceOf(EnvironmentException.class);
      client.createBucket(r -> r.bucket(bucket));

      store.keep("one", file, facts);

      assertThat(client.headObject(r -> r.bucket(bucket).key("db/one")).eTag()).endsWith("-3\"");
      assertThat(store.list()).isEqualTo(Map.of("one", (long) bytes.length));
      assertThat(store.fetch("one", folder.resolve("copy"))).isEqualTo(facts);
      assertThat(Files.mismatch(file, folder.resolve("copy"))).isEqualTo(-1);
      assertThatThrownBy(() -> store.keep("one", file, facts)).isInstanceOf(RefusedException.class);
      assertThat(client.listMultipartUploads(r -> r.bucket(bucket)).uploads()).isEmpty();
    }
  }
}
