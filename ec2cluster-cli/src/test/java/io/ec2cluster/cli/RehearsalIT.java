package io.ec2cluster.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.testing.standin.TestJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@Tag("ci")
class RehearsalIT {
  /** The server is told by its name; its certificate is checked; both sides have all they need. */
  private static final List<String> OF_HTTPS =
      List.of(
          "javax.net.ssl.SNIHostName",
          "sun.security.ssl.CertificateVerify$T13CertificateVerifyMessage",
          "sun.security.provider.certpath.PKIXCertPathValidator",
          "sun.security.ssl.Finished$T13FinishedConsumer",
          "sun.net.www.protocol.https.HttpsURLConnectionImpl");

  private static final List<String> OF_THE_INSTANCE =
      List.of(
          "software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider",
          "software.amazon.awssdk.auth.credentials.internal.HttpCredentialsLoader",
          "io.ec2cluster.internal.cloud.aws.imds.IdentityDocument");

  private final Path folder;

  RehearsalIT(@TempDir Path folder) {
    this.folder = folder;
  }

  @Test
  void firstAndSecondNodeAreSetUpAndTheSecondIsLikeOneOnEc2() throws Exception {
    Process process = rehearsal();

    assertThat(process.waitFor()).as(output()).isZero();
    assertThat(loaded()).containsAll(OF_HTTPS).containsAll(OF_THE_INSTANCE);
    assertThat(folder.resolve("tmp")).isEmptyDirectory();
  }

  @Test
  void javaThatSpeaksNoTlsRehearsesTheRest() throws Exception {
    Path security =
        Files.writeString(
            folder.resolve("security"),
            "jdk.tls.disabledAlgorithms=TLSv1.3, TLSv1.2, TLSv1.1, TLSv1\n");

    Process process = rehearsal("-Djava.security.properties=" + security);

    assertThat(process.waitFor()).as(output()).isZero();
    assertThat(loaded())
        .containsAll(OF_THE_INSTANCE)
        .doesNotContain("sun.security.ssl.CertificateVerify$T13CertificateVerifyMessage");
  }

  private Process rehearsal(String... options) throws IOException {
    List<String> more = new ArrayList<>(List.of(options));
    more.add("-Djava.io.tmpdir=" + Files.createDirectory(folder.resolve("tmp")));
    more.add("-Xlog:class+load:file=" + folder.resolve("loaded") + ":none");
    List<String> command = TestJvm.vector(Rehearsal.class);
    command.addAll(1, more);
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("output").toFile());
    builder.environment().clear();
    builder.environment().putAll(Map.of("HOME", folder.toString()));
    return builder.start();
  }

  private String output() throws IOException {
    return Files.readString(folder.resolve("output"));
  }

  private List<String> loaded() throws IOException {
    try (Stream<String> lines = Files.lines(folder.resolve("loaded"))) {
      return lines.map(line -> line.replaceFirst(" source: .*", "")).toList();
    }
  }
}
