package io.ec2cluster.internal.cloud.aws;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.aws.AwsCall;
import io.ec2cluster.aws.AwsRetry;
import io.ec2cluster.config.PasswordReference;
import io.ec2cluster.config.Secret;
import io.ec2cluster.metadata.InstanceMetadata;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.services.ssm.SsmClient;
import software.amazon.awssdk.services.ssm.model.GetParameterRequest;
import software.amazon.awssdk.services.ssm.model.ParameterNotFoundException;

/** Reads passwords from Parameter Store, and through it from Secrets Manager. Thread-safe. */
public final class SsmParameters {
  /** Systems Manager User Guide, "Referencing AWS Secrets Manager secrets". */
  private static final String SECRETS_MANAGER = "/aws/reference/secretsmanager/";

  /** Six random characters follow the name (Secrets Manager User Guide, "What's in a secret"). */
  private static final Pattern ARN =
      Pattern.compile(
          "arn:[a-z-]{1,20}:secretsmanager:([a-z0-9-]{1,30}):([0-9]{12}):secret:([^:]{1,512})-[A-Za-z0-9]{6}(|:AWSPREVIOUS)");

  private final Supplier<SsmClient> client;
  private final AwsRetry retry;
  private final Supplier<InstanceMetadata> metadata;

  public SsmParameters(
      Supplier<SsmClient> client, AwsRetry retry, Supplier<InstanceMetadata> metadata) {
    this.metadata = metadata;
    this.client = client;
    this.retry = retry;
  }

  public Optional<Secret> find(PasswordReference reference) {
    return SecretRequest.send("reading " + reference, () -> read(reference));
  }

  private Optional<Secret> read(PasswordReference reference) {
    AwsCall call = AwsCall.reading("read " + reference, "ssm:GetParameter");
    String name =
        reference.isInSecretsManager()
            ? SECRETS_MANAGER + secretId(reference.name())
            : reference.name();
    SsmClient ssm = client.get();
    try {
      return Optional.ofNullable(
              retry
                  .runWithin(
                      SecretRequest.LIMIT, call, left -> ssm.getParameter(request(name, left)))
                  .parameter()
                  .value())
          .map(Secret::of);
    } catch (EnvironmentException failed) {
      if (failed.getCause() instanceof ParameterNotFoundException) {
        return Optional.empty();
      }
      throw failed;
    }
  }

  /** Parameter Store's guide shows only names, and a name means this account and region. */
  private String secretId(String nameOrArn) {
    Matcher arn = ARN.matcher(nameOrArn);
    return arn.matches()
            && metadata.get().region().equals(Optional.of(arn.group(1)))
            && metadata.get().account().equals(Optional.of(arn.group(2)))
        ? arn.group(3) + arn.group(4)
        : nameOrArn;
  }

  private static GetParameterRequest request(String name, Duration limit) {
    return GetParameterRequest.builder()
        .name(name)
        .withDecryption(true)
        .overrideConfiguration(request -> request.apiCallTimeout(limit))
        .build();
  }
}
