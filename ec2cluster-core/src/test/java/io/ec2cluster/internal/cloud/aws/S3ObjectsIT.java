package io.ec2cluster.internal.cloud.aws;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.aws.AwsCloud;
import io.ec2cluster.internal.cloud.aws.s3.S3Objects;
import io.ec2cluster.internal.os.fake.FakeTime;
import io.ec2cluster.internal.os.objects.TextObjects;
import io.ec2cluster.metadata.InstanceMetadata;
import io.ec2cluster.testing.standin.MotoExtension;
import io.ec2cluster.testing.standin.MotoServer;
import io.ec2cluster.testing.standin.TestSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Conditional writes, while every request fails once. */
@Tag("ci")
@ExtendWith(MotoExtension.class)
class S3ObjectsIT {
  private static AwsCloud cloud(Map<String, String> environment) {
    return AwsCloud.builder(TestSettings.onAws())
        .environment(environment)
        .metadata(() -> InstanceMetadata.of(Map.of("instance-id", "i-self")))
        .time(new FakeTime())
        .build();
  }

  @ParameterizedTest
  @EnumSource(FlakyLink.Fault.class)
  void onlyAWriterWhoHasSeenTheLastTextWins(FlakyLink.Fault fault, MotoServer moto)
      throws Exception {
    String bucket = "bucket-" + UUID.randomUUID();
    Map<String, String> flaky = new HashMap<>(moto.environment("us-east-1"));
    try (FlakyLink link = new FlakyLink(moto.endpoint(), fault);
        AwsCloud direct = cloud(flaky)) {
      flaky.put("AWS_ENDPOINT_URL_S3", link.endpoint());
      try (AwsCloud cloud = cloud(flaky)) {
        TextObjects objects = S3Objects.of(cloud, bucket, "db/").apply(Duration.ofMinutes(1));
        assertThatThrownBy(() -> objects.read("a"))
            .as("no bucket is not an empty one")
            .isInstanceOf(EnvironmentException.class);
        S3SnapshotStore.client(direct).createBucket(request -> request.bucket(bucket));
        assertThat(objects.read("a")).isEmpty();

        Optional<TextObjects.Found> first = objects.write("a", Optional.empty(), "größer");
        assertThat(objects.write("a", Optional.empty(), "rival")).isEmpty();
        assertThat(objects.read("a"))
            .isEqualTo(first)
            .map(TextObjects.Found::text)
            .contains("größer");
        Optional<TextObjects.Found> second = objects.write("a", first, "second");
        assertThat(objects.write("a", first, "late")).isEmpty();
        assertThat(objects.read("a")).isEqualTo(second).isNotEqualTo(first);
        assertThat(link.failures()).isPositive();
      }
    }
  }
}
