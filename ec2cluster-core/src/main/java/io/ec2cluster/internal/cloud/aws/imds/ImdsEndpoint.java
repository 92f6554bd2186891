package io.ec2cluster.internal.cloud.aws.imds;

import io.ec2cluster.EnvironmentException;
import io.ec2cluster.UsageException;
import java.net.URI;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the address of the instance metadata service from the environment variables that all AWS
 * SDKs read (AWS SDKs and Tools Reference Guide, "IMDS credential provider").
 */
public final class ImdsEndpoint {
  public static final String ENDPOINT = "AWS_EC2_METADATA_SERVICE_ENDPOINT";
  public static final String MODE = "AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE";
  public static final String DISABLED = "AWS_EC2_METADATA_DISABLED";

  /** What to do on a machine without the service. */
  public static final String HOW_TO_CHOOSE =
      "on another machine name a metadata file (--metadata FILE or EC2CLUSTER_METADATA) and, to run"
          + " without AWS, the local back end (cloud: local)";

  private ImdsEndpoint() {}

  public static URI of(Map<String, String> environment) {
    if (Boolean.parseBoolean(environment.getOrDefault(DISABLED, ""))) {
      throw new EnvironmentException(
          "the environment variable " + DISABLED + " is set: " + HOW_TO_CHOOSE);
    }
    return Optional.ofNullable(environment.get(ENDPOINT))
        .filter(text -> !text.isBlank())
        .map(ImdsEndpoint::parse)
        .orElseGet(() -> byMode(environment.getOrDefault(MODE, "IPv4")));
  }

  private static URI parse(String text) {
    URI uri;
    try {
      uri = URI.create(text.endsWith("/") ? text.substring(0, text.length() - 1) : text);
    } catch (IllegalArgumentException e) {
      throw unusable(text);
    }
    boolean web = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
    if (!web || uri.getHost() == null) {
      throw unusable(text);
    }
    return uri;
  }

  private static UsageException unusable(String text) {
    return new UsageException(
        ENDPOINT + " is '" + text + "': expected an address such as http://169.254.169.254");
  }

  private static URI byMode(String mode) {
    return URI.create(
        mode.equalsIgnoreCase("IPv6") ? "http://[fd00:ec2::254]" : "http://169.254.169.254");
  }
}
