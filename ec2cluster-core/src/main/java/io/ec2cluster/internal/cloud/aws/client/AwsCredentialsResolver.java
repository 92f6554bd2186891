package io.ec2cluster.internal.cloud.aws.client;

import io.ec2cluster.Time;
import io.ec2cluster.UsageException;
import io.ec2cluster.config.ClusterSettings;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.profiles.ProfileFile;

/**
 * Chooses the source of the credentials: the profile in the settings, else the keys in the
 * environment, else the SDK's default chain. The profile takes precedence over the environment, as
 * with the AWS CLI's {@code --profile}.
 */
public final class AwsCredentialsResolver {
  private AwsCredentialsResolver() {}

  public static AwsCredentialsProvider of(
      ClusterSettings.Aws settings,
      Map<String, String> environment,
      Supplier<ProfileFile> profiles) {
    return settings
        .profile()
        .map(name -> ofProfile(name, profiles.get()))
        .or(() -> ofEnvironment(environment))
        .orElseGet(() -> chain(environment, profiles));
  }

  private static AwsCredentialsProvider chain(
      Map<String, String> environment, Supplier<ProfileFile> profiles) {
    // Refreshed in the background, so that no heartbeat waits for the metadata service.
    DefaultCredentialsProvider.Builder chain =
        DefaultCredentialsProvider.builder()
            .profileFile(profiles)
            .asyncCredentialUpdateEnabled(true);
    Optional.ofNullable(environment.get("AWS_PROFILE"))
        .filter(name -> !name.isBlank())
        .ifPresent(chain::profileName);
    return new RetriedCredentials(chain.build(), Time.system());
  }

  private static AwsCredentialsProvider ofProfile(String name, ProfileFile profiles) {
    if (profiles.profile(name).isEmpty()) {
      throw new UsageException(
          "no AWS profile '"
              + name
              + "' (aws: profile of the configuration, or --profile): expected it in ~/.aws/config"
              + " or ~/.aws/credentials, which have "
              + (profiles.profiles().isEmpty() ? "none" : profiles.profiles().keySet()));
    }
    return new RetriedCredentials(
        ProfileCredentialsProvider.builder().profileFile(profiles).profileName(name).build(),
        Time.system());
  }

  /**
   * Also the fastest way, because the default chain creates all its providers before it asks the
   * first.
   */
  private static Optional<AwsCredentialsProvider> ofEnvironment(Map<String, String> environment) {
    String key = environment.getOrDefault("AWS_ACCESS_KEY_ID", "").strip();
    String secret = environment.getOrDefault("AWS_SECRET_ACCESS_KEY", "").strip();
    if (key.isEmpty() || secret.isEmpty()) {
      return Optional.empty();
    }
    String token = environment.getOrDefault("AWS_SESSION_TOKEN", "").strip();
    AwsCredentials credentials =
        token.isEmpty()
            ? AwsBasicCredentials.create(key, secret)
            : AwsSessionCredentials.create(key, secret, token);
    return Optional.of(StaticCredentialsProvider.create(credentials));
  }
}
