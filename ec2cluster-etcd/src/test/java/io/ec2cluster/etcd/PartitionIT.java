package io.ec2cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.Time;
import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.etcd.internal.server.EtcdDirectory;
import io.ec2cluster.testing.standin.InstalledProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three founders whose cables are pulled while they found, and after. What they have in common
 * besides the network, the back end, they reach all the time.
 */
@Tag("ci")
@Timeout(300)
class PartitionIT {
  private static final int NODES = 3;

  private static String name(int node) {
    return "i-" + node;
  }

  private static NodeFixture fixture(Path directory, SplitNetwork network) {
    NodeFixture fixture =
        new NodeFixture(directory, "size: 3\n  client-cert-auth: false\n  forming-deadline: 3s");
    fixture.launchedBy(node -> network.on(Integer.parseInt(node.substring(2))));
    return fixture;
  }

  private static void runAll(NodeFixture fixture) throws IOException {
    for (int node = 1; node <= NODES; node++) {
      fixture.run(name(node), SplitNetwork.address(node));
    }
  }

  private static void awaitLog(NodeFixture fixture, int node, String message)
      throws InterruptedException {
    Eventually.holds(
        name(node) + " says: " + message,
        NodeFixture.TIMEOUT,
        () -> fixture.logText(name(node)).contains(message));
  }

  /** etcdctl on a node; what it prints, empty where it fails. */
  private static String etcdctl(
      NodeFixture fixture, SplitNetwork network, int node, String... tokens)
      throws InterruptedException {
    List<String> vector = new ArrayList<>(network.on(node));
    vector.add(InstalledProgram.find("etcdctl", "etcd-client").toString());
    vector.add("--endpoints=" + fixture.clientUrl(SplitNetwork.address(node)));
    vector.add("--command-timeout=2s");
    vector.addAll(List.of(tokens));
    ProcessBuilder builder = new ProcessBuilder(vector);
    builder.environment().put("ETCDCTL_API", "3");
    try {
      Process process = builder.redirectError(ProcessBuilder.Redirect.DISCARD).start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return process.waitFor() == 0 ? output : "";
    } catch (IOException notStarted) {
      throw new UncheckedIOException(notStarted);
    }
  }

  private static void awaitThreeVoters(NodeFixture fixture, SplitNetwork network)
      throws InterruptedException {
    Eventually.holds(
        "all three are members, for each of them",
        NodeFixture.TIMEOUT,
        () -> {
          for (int node = 1; node <= NODES; node++) {
            // Behind a linearizable read.
            boolean confirmed =
                etcdctl(fixture, network, node, "put", "seen", "yes").contains("OK");
            List<String> members =
                etcdctl(fixture, network, node, "member", "list").lines().toList();
            if (!confirmed
                || members.size() != NODES
                || !members.stream().allMatch(member -> member.contains("started, i-"))) {
              return false;
            }
          }
          return true;
        });
  }

  private static Set<EtcdId> clustersOnDisk(NodeFixture fixture) {
    Set<EtcdId> clusters = new LinkedHashSet<>();
    for (int node = 1; node <= NODES; node++) {
      new EtcdDirectory(fixture.data(name(node)), Time.system())
          .identity()
          .ifPresent(identity -> clusters.add(identity.clusterId()));
    }
    return clusters;
  }

  private static void assertNothingIsAside(NodeFixture fixture) throws IOException {
    for (int node = 1; node <= NODES; node++) {
      try (Stream<Path> files = Files.list(fixture.data(name(node)).resolveSibling(""))) {
        assertThat(files.map(file -> file.getFileName().toString()))
            .noneMatch(file -> file.startsWith("data.aside"));
      }
    }
  }

  @Test
  void aFounderThatIsCutOffJoinsTheClusterThatTheOthersForm(@TempDir Path directory)
      throws IOException, InterruptedException {
    try (SplitNetwork network = SplitNetwork.of(NODES);
        NodeFixture fixture = fixture(directory, network)) {
      network.pull(3);
      runAll(fixture);
      awaitLog(fixture, 3, "starting as one of the first members");
      awaitLog(fixture, 1, "restarting etcd for clients");
      awaitLog(fixture, 2, "restarting etcd for clients");
      Eventually.holds(
          "two serve",
          NodeFixture.TIMEOUT,
          () -> etcdctl(fixture, network, 1, "put", "key", "value").contains("OK"));
      assertThat(etcdctl(fixture, network, 3, "put", "unconfirmed", "other"))
          .as("nobody is served where there is no quorum")
          .isEmpty();

      network.plug(3);

      awaitThreeVoters(fixture, network);
      assertThat(etcdctl(fixture, network, 3, "get", "--print-value-only", "key"))
          .contains("value");
      assertThat(clustersOnDisk(fixture)).hasSize(1);
      assertNothingIsAside(fixture);
    }
  }

  /** Longer than a founding may stand still: who is there, and has its data, is waited for. */
  @Test
  void foundersThatAreAllCutOffFoundOneClusterLater(@TempDir Path directory)
      throws IOException, InterruptedException {
    try (SplitNetwork network = SplitNetwork.of(NODES);
        NodeFixture fixture = fixture(directory, network)) {
      for (int node = 1; node <= NODES; node++) {
        network.pull(node);
      }
      runAll(fixture);
      for (int node = 1; node <= NODES; node++) {
        awaitLog(fixture, node, "starting as one of the first members");
        awaitLog(fixture, node, "etcd does not answer yet");
      }
      Set<EtcdId> before = new HashSet<>();
      Eventually.holds(
          "all have data",
          NodeFixture.TIMEOUT,
          () -> {
            before.addAll(clustersOnDisk(fixture));
            return IntStream.rangeClosed(1, NODES)
                .allMatch(node -> Files.exists(fixture.data(name(node)).resolve("member/wal")));
          });

      for (int node = 1; node <= NODES; node++) {
        network.plug(node);
      }

      awaitThreeVoters(fixture, network);
      assertThat(clustersOnDisk(fixture)).hasSize(1).containsAll(before);
      assertNothingIsAside(fixture);
    }
  }

  @Test
  void theClusterGoesOnWithoutOneThatIsCutOffAndTakesItBack(@TempDir Path directory)
      throws IOException, InterruptedException {
    try (SplitNetwork network = SplitNetwork.of(NODES);
        NodeFixture fixture = fixture(directory, network)) {
      runAll(fixture);
      awaitThreeVoters(fixture, network);
      Set<EtcdId> before = clustersOnDisk(fixture);
      for (int node = 1; node <= NODES; node++) {
        int other = node % NODES + 1;
        String value = "without " + node;
        network.pull(node);
        Eventually.holds(
            "the others serve",
            NodeFixture.TIMEOUT,
            () -> etcdctl(fixture, network, other, "put", "key", value).contains("OK"));
        assertThat(etcdctl(fixture, network, node, "put", "unconfirmed", value)).isEmpty();

        network.plug(node);

        awaitThreeVoters(fixture, network);
        assertThat(etcdctl(fixture, network, node, "get", "--print-value-only", "key"))
            .contains(value);
      }
      assertThat(clustersOnDisk(fixture)).isEqualTo(before);
      assertNothingIsAside(fixture);
    }
  }
}
