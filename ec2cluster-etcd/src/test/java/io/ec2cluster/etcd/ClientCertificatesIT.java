package io.ec2cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.testing.standin.InstalledProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Whom etcd admits. */
@Tag("ci")
@Timeout(180)
class ClientCertificatesIT {
  private static final String A = "127.75.2.1";
  private static final String OUTSIDE = "127.75.2.9";

  private final Path directory;
  private final Path issued;

  ClientCertificatesIT(@TempDir Path directory) {
    this.directory = directory;
    this.issued = directory.resolve("issued");
  }

  @Test
  void aNewClusterAdmitsOnlyClientsWithAnIssuedCertificate() throws Exception {
    try (NodeFixture fixture = withAuthority("size: 1")) {
      startAndIssue(fixture);

      assertThat(writes(fixture, false)).isFalse();
      assertThat(fixture.ask("status", "laptop", OUTSIDE).exitCode()).isZero();
      assertThat(peerVersion(fixture, issued.resolve("app.pem"), issued.resolve("app.key")))
          .doesNotContain("etcdserver");
      Path node = directory.resolve("i-1/state/etcd-maindb-i-1.tls/node.pem");
      assertThat(peerVersion(fixture, node, node)).contains("etcdserver");
      assertThat(issue(fixture, "app")).as("a second one of that name").isEqualTo(2);
    }
  }

  @Test
  void theDefaultLocksNoClientOfAnExistingClusterOut() throws Exception {
    try (NodeFixture fixture = withAuthority("size: 1\n  client-cert-auth: false")) {
      startAndIssue(fixture);
      fixture.killService("i-1");

      fixture.change(RealEtcd.packaged(), "size: 1");
      fixture.run("i-1", A);
      fixture.run("i-2", "127.75.2.2");

      for (String node : List.of("i-1", "i-2")) {
        assertThat(fixture.awaitEnd(node)).isEqualTo(2);
        assertThat(fixture.logText(node)).contains("would lock them out");
      }
      assertThat(writes(fixture, false)).isTrue();

      fixture.change(RealEtcd.packaged(), "size: 1\n  client-cert-auth: true");
      fixture.run("i-1", A);
      fixture.await("the demand", () -> !writes(fixture, false) && writes(fixture, true));
      assertThat(writes(fixture, false)).isFalse();
    }
  }

  @Test
  void plainHttpLeavesTheMachineOnlyIfTheSettingsSaySo() throws Exception {
    assertRefused("size: 1", "192.0.2.1", "etcd.client-cert-auth: false");
    assertRefused("size: 1\n  client-cert-auth: true", A, "found true without TLS");
    assertRefused(
        "client-cert-auth: false\n  group: {stack: a}\n  regions: [eu-west-1, eu-west-2]",
        A,
        "etcd.plain-across-regions: true");
  }

  private void assertRefused(String settings, String address, String message) throws Exception {
    try (NodeFixture fixture = new NodeFixture(directory, settings)) {
      assertThat(fixture.ask("run", "i-1", address).exitCode()).isEqualTo(2);
      assertThat(fixture.logText("i-1")).contains(message);
      assertThat(fixture.data("i-1")).doesNotExist();
    }
  }

  private NodeFixture withAuthority(String settings) {
    String cloud =
        "cloud: local\nlocal-dir: %s/cloud\ndns: {zone: example.org}\ncertificates: {authority: 'secretsmanager:authority'}"
            .formatted(directory);
    return new NodeFixture(directory, cloud, settings, Map.of());
  }

  private void startAndIssue(NodeFixture fixture) throws IOException, InterruptedException {
    fixture.run("i-1", A);
    fixture.await("etcd", () -> fixture.logText("i-1").contains("restarting etcd for clients"));
    assertThat(issue(fixture, "app")).isZero();
    fixture.await("a write", () -> writes(fixture, true));
  }

  private int issue(NodeFixture fixture, String name) throws IOException, InterruptedException {
    return fixture.ask("certificates issue", "laptop", OUTSIDE, name, issued.toString()).exitCode();
  }

  private boolean writes(NodeFixture fixture, boolean certified) throws InterruptedException {
    List<String> words = new ArrayList<>();
    words.add(InstalledProgram.find("etcdctl", "etcd-client").toString());
    words.add("--endpoints=" + fixture.clientUrl(A).replace("http:", "https:"));
    words.add("--cacert=" + issued.resolve("authority.pem"));
    if (certified) {
      words.add("--cert=" + issued.resolve("app.pem"));
      words.add("--key=" + issued.resolve("app.key"));
    }
    words.addAll(List.of("--command-timeout=2s", "put", "key", "value"));
    return output(words).startsWith("OK");
  }

  private String peerVersion(NodeFixture fixture, Path certificate, Path key)
      throws InterruptedException {
    return output(
        List.of(
            "curl",
            "--silent",
            "--show-error",
            "--http1.1",
            "--noproxy",
            "*",
            "--cacert",
            issued.resolve("authority.pem").toString(),
            "--cert",
            certificate.toString(),
            "--key",
            key.toString(),
            fixture.peerUrl(A).replace("http:", "https:") + "/version"));
  }

  private static String output(List<String> words) throws InterruptedException {
    try {
      Process process = new ProcessBuilder(words).redirectErrorStream(true).start();
      String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      process.waitFor();
      return text;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
