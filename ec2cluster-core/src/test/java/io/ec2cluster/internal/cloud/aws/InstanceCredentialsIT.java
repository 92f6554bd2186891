package io.ec2cluster.internal.cloud.aws;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.internal.cloud.aws.client.AwsCredentialsResolver;
import io.ec2cluster.testing.standin.ImdsStandIn;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/** The credentials of the instance's role, which the SDK reads from the metadata service. */
@Isolated
class InstanceCredentialsIT {
  private static final String ENDPOINT = "aws.ec2MetadataServiceEndpoint";
  private static final String DISABLED = "aws.disableEc2Metadata";

  private final ImdsStandIn service =
      ImdsStandIn.start()
          .put("meta-data/iam/security-credentials/", "node")
          .put(
              "meta-data/iam/security-credentials/node",
              """
              {"AccessKeyId": "role", "SecretAccessKey": "testing", "Token": "testing",
               "Expiration": "2999-01-01T00:00:00Z"}
              """);
  private final Properties before = (Properties) System.getProperties().clone();

  @BeforeEach
  void askTheStandIn() {
    System.setProperty(ENDPOINT, service.endpoint().toString());
    System.setProperty(DISABLED, "false");
  }

  @AfterEach
  void restore() {
    System.setProperties(before);
    service.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {429, 500})
  void aFailedRequestIsRepeated(int status) {
    service.failNext(1, status);

    assertThat(accessKey()).isEqualTo("role");
  }

  @Test
  void theAttemptsEnd() {
    service.failNext(100, 500);

    assertThatThrownBy(InstanceCredentialsIT::accessKey).isInstanceOf(SdkClientException.class);
    assertThat(service.requests()).hasSizeBetween(1, 9);
  }

  private static String accessKey() {
    AwsCredentialsProvider provider =
        AwsCredentialsResolver.of(ClusterSettings.Aws.defaults(), Map.of(), () -> Profiles.of(""));
    try {
      return provider.resolveCredentials().accessKeyId();
    } finally {
      if (provider instanceof SdkAutoCloseable closeable) {
        closeable.close();
      }
    }
  }
}
