package io.ec2cluster.internal.plan.context;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Splitter;
import io.ec2cluster.Ec2Cluster;
import io.ec2cluster.ProgressListener;
import io.ec2cluster.UsageException;
import io.ec2cluster.aws.AwsCall;
import io.ec2cluster.aws.AwsCloud;
import io.ec2cluster.config.ClusterSettings;
import io.ec2cluster.internal.cloud.aws.client.AwsLibraries;
import io.ec2cluster.internal.os.fake.FakeCommands;
import io.ec2cluster.internal.os.fake.FakeTime;
import io.ec2cluster.spi.Cloud;
import io.ec2cluster.spi.EngineCatalog;
import io.ec2cluster.testing.standin.TestSettings;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.util.VersionInfo;

/** Core in an application that has left out libraries of AWS. */
class MissingAwsTest {
  @Test
  void withoutAllOfThemTheFirstIsNamedWithWhatToDo() throws Exception {
    assertThat(message("software", EntersAws.class))
        .contains("software.amazon.awssdk:dynamodb is not on the class path")
        .contains("<exclusions>", "<dependency>", "cloud: local");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ec2", "route53", "dynamodb", "url-connection-client"})
  void oneThatIsMissingIsNamedWhenItIsNeeded(String service) throws Exception {
    assertThat(message("awssdk/" + service, EntersAws.class))
        .contains("software.amazon.awssdk:" + service + " is not on the class path");
  }

  @Test
  void anElectionNeedsNoOtherServiceThanDynamoDb() throws Exception {
    assertThat(message("awssdk/(route53|ec2|ssm|s3|secretsmanager|sts)/", Elects.class))
        .isEqualTo("started");
  }

  @Test
  void withAllOfThemNothingIsMissing() throws Exception {
    assertThat(message("none of them", EntersAws.class)).isEqualTo("nothing is missing");
  }

  @Test
  void anOlderSdkIsNamedByItsVersionAndNotAsMissing(@TempDir Path older) throws Exception {
    giveVersion(older, "sdk-core", "2.20.1");

    assertThat(message("awssdk/retries", EntersAws.class, older))
        .contains(
            "found version 2.20.1 of sdk-core",
            "expected version " + VersionInfo.SDK_VERSION,
            ":bom")
        .doesNotContain("is not on the class path");
  }

  @Test
  void aCoreThatIsOlderThanAClientIsNamedBeforeAnythingFails(@TempDir Path older) throws Exception {
    giveVersion(older, "sdk-core", "2.29.52");

    assertThat(message("none of them", FindsMisfit.class, older))
        .contains(
            "your own clients",
            "version 2.29.52 of sdk-core, which is older than version " + VersionInfo.SDK_VERSION,
            ":bom");
  }

  @Test
  void anSdkOfOneVersionIsNamedOnlyIfItIsTooOld(@TempDir Path older) throws Exception {
    giveVersion(older, "sdk-core", "2.20.1");
    assertThat(message("awssdk", FindsMisfit.class, older)).contains("2.20.1", "is too old");

    giveVersion(older, "sdk-core", "2.1000.0");
    assertThat(message("none of them", FindsMisfit.class, older)).isEqualTo("it fits");
    assertThat(message("awssdk", FindsMisfit.class)).isEqualTo("it fits");
    assertThat(AwsLibraries.findMisfit()).isEmpty();
  }

  private static void giveVersion(Path root, String artifact, String version) throws IOException {
    Path folder = root.resolve("META-INF/maven/software.amazon.awssdk/" + artifact);
    Files.writeString(
        Files.createDirectories(folder).resolve("pom.properties"), "version=" + version);
  }

  @Test
  void aMethodThatIsMissedOnlyInARequestIsExplainedToo() {
    try (AwsCloud aws = AwsCloud.builder(TestSettings.onAws()).build()) {
      AwsCall call = AwsCall.reading("look", "rds:DescribeDBInstances");
      Error ofSdk = new NoSuchMethodError("software.amazon.awssdk.core.SdkField.later()");
      Error other = new NoSuchMethodError("com.example.Own.later()");

      assertThatThrownBy(() ->
              aws.retry()
                  .run(
                      call,
                      earlier -> {
                        throw ofSdk;
                      }))
          .isInstanceOf(UsageException.class)
          .hasMessageContaining("of another version")
          .hasCause(ofSdk);
      assertThatThrownBy(() ->
              aws.retry()
                  .run(
                      call,
                      earlier -> {
                        throw other;
                      }))
          .isSameAs(other);
    }
  }

  /** What a class says that is loaded without some jars of the class path. */
  private static String message(
      String leftOut, Class<? extends Callable<String>> type, Path... first) throws Exception {
    List<URL> kept = new ArrayList<>();
    for (Path folder : first) {
      kept.add(folder.toUri().toURL());
    }
    for (String entry :
        Splitter.on(File.pathSeparatorChar).split(System.getProperty("java.class.path", ""))) {
      if (!Pattern.compile(leftOut).matcher(entry).find()) {
        kept.add(Path.of(entry).toUri().toURL());
      }
    }
    try (URLClassLoader loader =
        new URLClassLoader(kept.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      Object loaded = loader.loadClass(type.getName()).getDeclaredConstructor().newInstance();
      return String.valueOf(((Callable<?>) loaded).call());
    }
  }

  /** Looks at the class path, as building a cluster does. */
  public static final class FindsMisfit implements Callable<String> {
    @Override
    public String call() {
      return AwsLibraries.findMisfit().orElse("it fits");
    }
  }

  /** Takes part in an election, whose requests go to a port where nothing listens. */
  public static final class Elects implements Callable<String> {
    @Override
    public String call() {
      Map<String, String> environment =
          Map.of(
              "AWS_EC2_METADATA_DISABLED", "true",
              "AWS_REGION", "eu-west-1",
              "AWS_ENDPOINT_URL", "http://127.0.0.1:1",
              "AWS_ACCESS_KEY_ID", "test",
              "AWS_SECRET_ACCESS_KEY", "test");
      try (Ec2Cluster cluster =
          Ec2Cluster.builder()
              .catalog(EngineCatalog.of())
              .settings(ClusterSettings.builder("shop").build())
              .environment(environment)
              .build()) {
        cluster.election("billing").start().close();
        return "started";
      }
    }
  }

  /** Opens the back end of AWS and makes the clients that are made late; asks nothing. */
  public static final class EntersAws implements Callable<String> {
    @Override
    public String call() {
      OperationInputs inputs =
          new OperationInputs(
              new FakeTime(),
              new Random(1),
              FakeCommands.none(),
              ProgressListener.none(),
              List.of("ec2cluster"));
      Map<String, String> environment =
          Map.of("AWS_EC2_METADATA_DISABLED", "true", "AWS_REGION", "eu-west-1");
      try (Cloud cloud =
          BackEnds.open(TestSettings.onAws(), Optional.empty(), environment, inputs)) {
        AwsCloud aws = cloud.as(AwsCloud.class).orElseThrow();
        assertThat(aws.clients().ec2()).isNotNull();
        assertThat(aws.dynamoDb("ec2cluster")).isNotNull();
        assertThat(aws.clients().route53()).isNotNull();
        return "nothing is missing";
      } catch (UsageException missing) {
        return String.valueOf(missing.getMessage());
      }
    }
  }
}
