package io.ec2cluster.internal.cloud.aws.client;

import com.google.common.base.Throwables;
import io.ec2cluster.UsageException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.core.util.VersionInfo;

/**
 * The SDK's libraries, which an application may leave out until it needs them, or have in other
 * versions. Loads no type of theirs itself.
 */
public final class AwsLibraries {
  private static final Pattern CLASS =
      Pattern.compile("software/amazon/awssdk/(?:services/(?<service>\\w+)/)?.*");

  private static final Pattern MINOR = Pattern.compile("2\\.(\\d{1,6})\\.");

  /** Every client of ours is made with it, and SDK 2.20 lacks it. */
  private static final String NEEDED = "software/amazon/awssdk/awscore/retry/AwsRetryStrategy";

  /** Every client brings what all of them share; this one is always needed. */
  private static final String FIRST = "dynamodb";

  /** The version of our build, because the compiler copies a constant (JLS 13.1). */
  private static final String EXPECTED = VersionInfo.SDK_VERSION;

  /** Those whose version an application's own dependencies are likely to decide. */
  private static final List<String> COMPARED =
      List.of(
          "sdk-core",
          "aws-core",
          "auth",
          "regions",
          "utils",
          "http-client-spi",
          "url-connection-client",
          "aws-json-protocol",
          "aws-query-protocol",
          "aws-xml-protocol",
          "route53",
          FIRST,
          "ec2",
          "s3",
          "secretsmanager",
          "ssm",
          "sts",
          "autoscaling",
          "cloudwatch",
          "elasticloadbalancingv2",
          "rds");

  private static final String REMEDY =
      "expected version "
          + EXPECTED
          + " or one later version for all its libraries. Import software.amazon.awssdk:bom in"
          + " <dependencyManagement>, and remove the versions and exclusions of single libraries";

  private AwsLibraries() {}

  /**
   * Warns of an SDK that may fail. The application's own clients can fail first, with errors that
   * name neither versions nor ec2cluster. It is no error, because some mixtures work.
   */
  public static void warnOfMisfit() {
    findMisfit().ifPresent(text -> LoggerFactory.getLogger(AwsLibraries.class).warn("{}", text));
  }

  /** Says what is wrong if the SDK's core is older than its clients, or too old for ours. */
  public static Optional<String> findMisfit() {
    return version("sdk-core")
        .filter(core -> !core.equals(EXPECTED))
        .flatMap(core ->
            firstNewerThan(core)
                .or(() -> isPresent(NEEDED) ? Optional.empty() : Optional.of("is too old"))
                .map(fault -> "version " + core + " of sdk-core, which " + fault))
        .map(found ->
            ("the AWS SDK on the class path does not fit, so your own clients and ec2cluster's"
                    + " can fail: found %s; %s")
                .formatted(found, REMEDY));
  }

  private static Optional<String> firstNewerThan(String core) {
    return first(found -> minor(found) > minor(core)).map(newer -> "is older than " + newer);
  }

  /** Zero if the version has another form. */
  private static int minor(String version) {
    Matcher parts = MINOR.matcher(version);
    return parts.lookingAt() ? Integer.parseInt(parts.group(1)) : 0;
  }

  private static boolean isPresent(String type) {
    return AwsLibraries.class.getClassLoader().getResource(type + ".class") != null;
  }

  /**
   * Runs what needs them.
   *
   * @throws UsageException if it fails because one of them is missing or of another version
   */
  public static <T> T using(Supplier<T> maker) {
    try {
      return maker.get();
    } catch (LinkageError failure) {
      String reason = explain(failure).orElseThrow(() -> failure);
      throw new UsageException(reason, failure);
    }
  }

  private static Optional<String> explain(LinkageError failure) {
    Optional<String> missing = ownerOfMissingClass(failure).filter(id -> version(id).isEmpty());
    if (missing.isPresent()) {
      return Optional.of(
          ("AWS is asked, and its library software.amazon.awssdk:%s is not on the class path. Add"
                  + " it as a <dependency>, replace ec2cluster-elections by ec2cluster-core, take it"
                  + " out of your <exclusions>, or set cloud: local")
              .formatted(missing.get()));
    }
    String cause = Throwables.getRootCause(failure).toString();
    if (!cause.contains("awssdk")) {
      return Optional.empty();
    }
    String other =
        first(found -> !found.equals(EXPECTED)).orElse("a part missing or of another version");
    return Optional.of(
        "the AWS SDK on the class path does not fit: found %s, %s (%s)"
            .formatted(other, REMEDY, cause));
  }

  private static Optional<String> ownerOfMissingClass(LinkageError failure) {
    Matcher name = CLASS.matcher(String.valueOf(failure.getMessage()));
    if (!(failure instanceof NoClassDefFoundError) || !name.matches()) {
      return Optional.empty();
    }
    if (name.group().contains("/urlconnection/")) {
      return Optional.of("url-connection-client");
    }
    // A merged jar may lack the files with the versions, so look for a class.
    boolean anySdk = isPresent("software/amazon/awssdk/core/SdkClient");
    return Optional.ofNullable(name.group("service"))
        .or(() -> anySdk ? Optional.empty() : Optional.of(FIRST));
  }

  private static Optional<String> first(Predicate<String> versions) {
    return COMPARED.stream()
        .flatMap(id ->
            version(id).filter(versions).map(found -> "version " + found + " of " + id).stream())
        .findFirst();
  }

  /** From the file that Maven Archiver puts into each jar; empty if it is unknown. */
  private static Optional<String> version(String artifact) {
    String file = "META-INF/maven/software.amazon.awssdk/" + artifact + "/pom.properties";
    try (InputStream content = AwsLibraries.class.getClassLoader().getResourceAsStream(file)) {
      Properties properties = new Properties();
      if (content != null) {
        properties.load(content);
      }
      return Optional.ofNullable(properties.getProperty("version"));
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }
}
