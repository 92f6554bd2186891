package io.ec2cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ec2cluster.host.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands that run as root beside a service that runs as another user. */
@Tag("ci")
@Timeout(300)
class RootCommandsIT {
  private static final String A = "127.87.0.1";
  private static final String USER = "daemon";

  /** The capability lets the user read the test's classes. It does not allow writing. */
  private static final List<String> AS_USER =
      List.of(
          "setpriv",
          "--reuid=" + USER,
          "--regid=" + USER,
          "--clear-groups",
          "--inh-caps=+dac_read_search",
          "--ambient-caps=+dac_read_search");

  @Test
  void whatRootWritesBelongsToTheService(@TempDir Path directory)
      throws IOException, InterruptedException {
    assumeTrue(Machine.current().privileged(), "needs root");
    UserPrincipal user = Machine.current().findUser(USER).orElseThrow();
    Path home = Files.createDirectory(directory.resolve("i-1"));
    Files.setOwner(directory, user);
    Files.setOwner(home, user);
    Path snapshot = home.resolve("snapshots/by-hand/one.snapshot");
    String settings = "size: 1\n  snapshots: {to: %s}".formatted(home.resolve("snapshots"));
    try (NodeFixture fixture = new NodeFixture(directory, settings)) {
      fixture.launchedBy(node -> AS_USER);
      fixture.run("i-1", A);
      fixture.awaitMembers(Map.of("i-1", A));
      fixture.api(A).put("key", "kept");

      fixture.launchedBy(node -> List.of());
      assertThat(fixture.ask("snapshot", "i-1", A, snapshot.toString()).exitCode()).isZero();
      fixture.api(A).put("key", "lost");
      fixture.terminate("i-1");
      Files.delete(home.resolve("state/etcd-maindb-i-1.lock"));
      assertThat(fixture.ask("restore", "i-1", A, snapshot.toString()).json())
          .contains("this node has newer data");
      NodeFixture.Output restore =
          fixture.ask("restore", "i-1", A, snapshot.toString(), "--accept-data-loss");
      assertThat(restore.exitCode()).as(restore.json()).isZero();

      try (Stream<Path> files = Files.walk(home)) {
        for (Path file : files.toList()) {
          if (!file.endsWith("config.yaml") && !file.endsWith("metadata.json")) {
            assertThat(Files.getOwner(file)).as(file.toString()).isEqualTo(user);
          }
        }
      }
      fixture.launchedBy(node -> AS_USER);
      fixture.run("i-1", A);
      fixture.awaitMembers(Map.of("i-1", A));
      assertThat(fixture.api(A).get("key")).contains("kept");

      fixture.launchedBy(node -> List.of());
      assertThat(fixture.ask("doctor", "i-1", A).json()).doesNotContain("chown");
      Files.setOwner(
          fixture.data("i-1").resolve("member/snap/db"),
          Machine.current().findUser("root").orElseThrow());
      assertThat(fixture.ask("doctor", "i-1", A).json()).contains("chown -R " + USER);

      fixture.terminate("i-1");
      fixture.launchedBy(node -> AS_USER);
      fixture.run("i-1", A);
      Eventually.holds(
          "the service says how to get its data back",
          NodeFixture.TIMEOUT,
          () -> fixture.logText("i-1").contains("chown -R " + USER));
    }
  }
}
