package io.ec2cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.etcd.internal.cluster.DatabaseSpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The members' arguments in the cluster's configuration, with real etcd. */
@Tag("ci")
@Timeout(400)
class ConfigApplyIT {
  private static final String A = "127.82.0.1";
  private static final Map<String, String> NODES =
      Map.of("i-1", A, "i-2", "127.82.0.2", "i-3", "127.82.0.3");
  private static final long QUOTA = 8 << 20;

  @Test
  void aVersionReachesAllMembersOrNone(@TempDir Path directory)
      throws IOException, InterruptedException {
    Files.createDirectory(directory.resolve("store"));
    String cloud =
        "cloud: local\nlocal-dir: %s/cloud\ndns: {zone: example.org}\nengine: etcd\ncluster-config: %1$s/store"
            .formatted(directory);
    try (NodeFixture fixture = new NodeFixture(directory, cloud, "size: 3", Map.of())) {
      for (Map.Entry<String, String> node : NODES.entrySet()) {
        fixture.run(node.getKey(), node.getValue());
      }
      fixture.awaitMembers(NODES);
      for (int key = 0; key < 20; key++) {
        fixture.api(A).put("key" + key, "x".repeat(50_000));
      }

      assertThat(apply(fixture, directory, "--quota-backend-bytes=" + QUOTA).exitCode()).isZero();
      assertQuotas(fixture, NODES.values());

      // Restarts in quick succession are no crashes.
      for (int count = 5000; count < 5003; count++) {
        String both = "--quota-backend-bytes=%d, --snapshot-count=%d".formatted(QUOTA, count);
        assertThat(apply(fixture, directory, both).exitCode()).isZero();
      }
      assertThat(fixture.ask("history", "i-1", A).json())
          .containsOnlyOnce("create cluster")
          .contains("tries version 1 of the configuration")
          .doesNotContain("\"etcd has ended\"");

      Map<String, String> refusals =
          Map.of(
              "--max-request-bytes=10", "4096 or more",
              "--log-outputs=/tmp/log", "with one of these names",
              "--heartbeat-interval=often", "etcd says: invalid value",
              "--quota-backend-bytes=1000000", "would take 80 %",
              "--heartbeat-interval=900", "etcd has ended with its arguments");
      for (Map.Entry<String, String> refusal : refusals.entrySet()) {
        NodeFixture.Output refused = apply(fixture, directory, refusal.getKey());
        assertThat(refused.exitCode()).isIn(2, 3);
        assertThat(refused.json()).contains(refusal.getValue());
      }
      fixture.awaitMembers(NODES);
      assertQuotas(fixture, NODES.values());
      assertThat(fixture.ask("history", "i-1", A).json()).contains("\"etcd has ended\"");

      fixture.kill("i-3");
      fixture.run("i-4", "127.82.0.4");
      fixture.awaitMembers(Map.of("i-1", A, "i-2", "127.82.0.2", "i-4", "127.82.0.4"));
      assertQuotas(fixture, List.of("127.82.0.4"));
      assertThat(fixture.api("127.82.0.4").get("key19")).isPresent();
    }
  }

  private static NodeFixture.Output apply(NodeFixture fixture, Path directory, String argument)
      throws IOException, InterruptedException {
    Path file =
        Files.writeString(
            directory.resolve("cluster.yaml"), "etcd: {extra-args: [%s]}\n".formatted(argument));
    return fixture.ask("config apply", "i-1", A, file.toString());
  }

  private static void assertQuotas(NodeFixture fixture, Collection<String> addresses)
      throws InterruptedException {
    for (String address : addresses) {
      assertThat(DatabaseSpace.of(fixture.api(address)).quota()).isEqualTo(QUOTA);
    }
  }
}
