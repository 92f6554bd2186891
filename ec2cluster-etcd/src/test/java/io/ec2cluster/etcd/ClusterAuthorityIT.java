package io.ec2cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.internal.os.tls.Pem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code etcd run} with the cluster's own authority. */
@Tag("ci")
@Timeout(300)
class ClusterAuthorityIT {
  private static final String A = "127.75.1.1";
  private static final String B = "127.75.1.2";
  private static final String OUTSIDE = "127.75.1.9";

  @Test
  void membersFoundOverTlsRenewWhileTheyRunAndReportAFailure(@TempDir Path directory)
      throws Exception {
    String cloud =
        "cloud: local\nlocal-dir: %s/cloud\ndns: {zone: example.org}\ncertificates: {authority: 'secretsmanager:authority'}"
            .formatted(directory);
    Path secret = directory.resolve("cloud/secretsmanager/authority");
    try (NodeFixture fixture =
        new NodeFixture(directory, cloud, "size: 2\n  zone: example.org\n  name: main", Map.of())) {
      fixture.run("i-1", A);
      fixture.run("i-2", B);
      fixture.await(
          "a healthy cluster", () -> status(fixture, "laptop", OUTSIDE).contains("\"healthy\""));
      assertThat(status(fixture, "i-1", A)).contains("https://").doesNotContain("http://");
      X509Certificate before = shown(fixture, secret);

      try (Stream<Path> files = Files.walk(directory)) {
        Files.delete(
            files
                .filter(file -> file.toString().endsWith("i-2.tls/authority.pem"))
                .findFirst()
                .orElseThrow());
      }
      assertThat(fixture.ask("certificates renew", "i-2", B).exitCode()).isZero();
      assertThat(shown(fixture, secret)).isNotEqualTo(before);

      Files.delete(secret);
      assertThat(fixture.ask("certificates renew", "i-2", B).exitCode()).isEqualTo(2);
      fixture.await(
          "the problem", () -> status(fixture, "i-1", A).contains("i-2: its certificate"));
    }
  }

  private static String status(NodeFixture fixture, String node, String address)
      throws InterruptedException {
    try {
      return fixture.ask("status", node, address).json();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static X509Certificate shown(NodeFixture fixture, Path authority)
      throws IOException, InterruptedException {
    Process client =
        new ProcessBuilder(
                "openssl",
                "s_client",
                "-x509_strict",
                "-verify_return_error",
                "-verify_hostname",
                "i-2.main.example.org",
                "-CAfile",
                authority.toString(),
                "-cert",
                authority
                    .resolve("../../../i-1/state/etcd-maindb-i-1.tls/node.pem")
                    .normalize()
                    .toString(),
                "-connect",
                URI.create(fixture.clientUrl(B)).getAuthority())
            .redirectErrorStream(true)
            .start();
    client.getOutputStream().close();
    String output = new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(client.waitFor()).as(output).isZero();
    return new Pem(output).certificates().get(0);
  }
}
