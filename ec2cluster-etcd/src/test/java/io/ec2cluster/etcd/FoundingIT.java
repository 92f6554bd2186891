package io.ec2cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Time;
import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.etcd.internal.server.EtcdDirectory;
import io.ec2cluster.host.OwnedFiles;
import io.ec2cluster.testing.standin.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Founders that begin at the same time, or die or hang while they found: one cluster, ever. */
@Tag("ci")
@Timeout(300)
class FoundingIT {
  /** Five rounds; a hundred in the exhaustive run. */
  static IntStream rounds() {
    return IntStream.rangeClosed(1, Sample.EXHAUSTIVE ? 100 : 5);
  }

  private static Map<String, String> nodes(int count) {
    Map<String, String> nodes = new LinkedHashMap<>();
    for (int i = 1; i <= count; i++) {
      nodes.put("i-" + i, "127.76.0." + i);
    }
    return nodes;
  }

  /** The cluster that each node's data is of. */
  private static Set<EtcdId> clustersOnDisk(NodeFixture fixture, Set<String> nodes) {
    Set<EtcdId> clusters = new LinkedHashSet<>();
    for (String node : nodes) {
      new EtcdDirectory(fixture.data(node), Time.system())
          .identity()
          .ifPresent(identity -> clusters.add(identity.clusterId()));
    }
    return clusters;
  }

  @ParameterizedTest
  @MethodSource("rounds")
  void fiveThatBeginAtTheSameTimeAreOneCluster(int round, @TempDir Path directory)
      throws IOException, InterruptedException {
    Map<String, String> nodes = nodes(5);
    try (NodeFixture fixture = new NodeFixture(directory, "size: 5")) {
      for (Map.Entry<String, String> node : nodes.entrySet()) {
        fixture.run(node.getKey(), node.getValue());
      }

      EtcdId cluster = fixture.awaitMembers(nodes);

      assertThat(clustersOnDisk(fixture, nodes.keySet()))
          .as("round " + round)
          .containsExactly(cluster);
      for (String node : nodes.keySet()) {
        assertThat(fixture.data(node).resolveSibling("").toFile().list())
            .as("nothing of another founding was moved aside")
            .contains("data")
            .noneMatch(name -> name.startsWith("data.aside"));
      }
    }
  }

  @Test
  void aFounderThatHangsWhileTheOthersFormJoinsTheirCluster(@TempDir Path directory)
      throws IOException, InterruptedException {
    Map<String, String> nodes = nodes(3);
    try (NodeFixture fixture = new NodeFixture(directory, "size: 3\n  forming-deadline: 3s")) {
      for (Map.Entry<String, String> node : nodes.entrySet()) {
        fixture.run(node.getKey(), node.getValue());
      }
      fixture.await(
          "a founding is on record",
          () -> Files.exists(fixture.data("i-3")) || Files.exists(fixture.data("i-1")));
      fixture.freeze("i-3");
      fixture.await(
          "the others have formed",
          () -> {
            fixture.api("127.76.0.1").confirm();
            fixture.api("127.76.0.2").confirm();
            return true;
          });
      fixture.api("127.76.0.1").put("key", "value");
      fixture.thaw("i-3");

      EtcdId cluster = fixture.awaitMembers(nodes);

      assertThat(clustersOnDisk(fixture, nodes.keySet())).containsExactly(cluster);
      assertThat(fixture.api("127.76.0.3").get("key")).contains("value");
    }
  }

  @Test
  void aFounderThatDiesAndLosesItsDataWhileFoundingIsReplaced(@TempDir Path directory)
      throws IOException, InterruptedException {
    Map<String, String> nodes = nodes(3);
    try (NodeFixture fixture = new NodeFixture(directory, "size: 3\n  forming-deadline: 3s")) {
      for (Map.Entry<String, String> node : nodes.entrySet()) {
        fixture.run(node.getKey(), node.getValue());
      }
      fixture.await("the first has begun", () -> Files.exists(fixture.data("i-1")));
      fixture.kill("i-1");
      OwnedFiles.deleteTree(fixture.data("i-1"));
      fixture.run("i-4", "127.76.0.4");

      Map<String, String> left =
          Map.of("i-2", "127.76.0.2", "i-3", "127.76.0.3", "i-4", "127.76.0.4");
      EtcdId cluster = fixture.awaitMembers(left);

      assertThat(clustersOnDisk(fixture, left.keySet())).containsExactly(cluster);
    }
  }

  /** Its etcd never has a quorum, and so never answers which cluster it belongs to. */
  @Test
  void theOnlyFounderThatIsLeftFormsAClusterWithTheReplacements(@TempDir Path directory)
      throws IOException, InterruptedException {
    try (NodeFixture fixture = new NodeFixture(directory, "size: 3\n  forming-deadline: 3s")) {
      fixture.run("i-2", "127.76.0.2");
      fixture.run("i-3", "127.76.0.3");
      for (String node : List.of("i-2", "i-3")) {
        fixture.await(node + " waits", () -> fixture.logText(node).contains("2 of 3 nodes"));
        fixture.freeze(node);
      }
      fixture.run("i-1", "127.76.0.1");
      fixture.await("i-1 has data", () -> !clustersOnDisk(fixture, Set.of("i-1")).isEmpty());
      fixture.kill("i-2");
      fixture.kill("i-3");
      fixture.run("i-4", "127.76.0.4");
      fixture.run("i-5", "127.76.0.5");

      Map<String, String> left =
          Map.of("i-1", "127.76.0.1", "i-4", "127.76.0.4", "i-5", "127.76.0.5");
      EtcdId cluster = fixture.awaitMembers(left);

      assertThat(clustersOnDisk(fixture, left.keySet())).containsExactly(cluster);
    }
  }
}
