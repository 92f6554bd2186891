package io.ec2cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ec2cluster.Time;
import io.ec2cluster.etcd.internal.api.EtcdApi;
import io.ec2cluster.etcd.internal.api.EtcdId;
import io.ec2cluster.etcd.internal.api.EtcdSilence;
import io.ec2cluster.etcd.internal.server.EtcdDirectory;
import io.ec2cluster.host.OwnedFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members of real etcd that are lost, with their disks and without, while a client writes. */
@Tag("ci")
@Timeout(600)
class ReplacementIT {
  private static String address(int node) {
    return "127.78.0." + node;
  }

  private static Map<String, String> nodes(int count) {
    Map<String, String> nodes = new LinkedHashMap<>();
    for (int i = 1; i <= count; i++) {
      nodes.put("i-" + i, address(i));
    }
    return nodes;
  }

  private static EtcdId founded(NodeFixture fixture, Map<String, String> nodes)
      throws IOException, InterruptedException {
    for (Map.Entry<String, String> node : nodes.entrySet()) {
      fixture.run(node.getKey(), node.getValue());
    }
    return fixture.awaitMembers(nodes);
  }

  @Test
  void everyMemberIsReplacedAndNoAcknowledgedWriteIsLost(@TempDir Path directory)
      throws IOException, InterruptedException {
    int size = 3;
    try (NodeFixture fixture = new NodeFixture(directory, "size: " + size)) {
      Map<String, String> nodes = nodes(size);
      EtcdId cluster = founded(fixture, nodes);
      EtcdApi[] everybody =
          IntStream.rangeClosed(1, 2 * size)
              .mapToObj(node -> fixture.api(address(node)))
              .toArray(EtcdApi[]::new);
      Writer writer = new Writer(everybody);
      try {
        for (int i = 1; i <= size; i++) {
          int written = writer.count();
          fixture.kill("i-" + i);
          OwnedFiles.deleteTree(fixture.data("i-" + i));
          nodes.remove("i-" + i);
          nodes.put("i-" + (size + i), address(size + i));
          fixture.run("i-" + (size + i), address(size + i));
          assertThat(fixture.awaitMembers(nodes)).isEqualTo(cluster);
          assertThat(writer.count()).as("writes went on").isGreaterThan(written);
        }
      } finally {
        writer.end();
      }
      writer.requireAll(fixture.api(address(2 * size)));
    }
  }

  @Test
  void aMajorityThatIsKilledComesBackWithItsDisksAndMeanwhileNothingIsFounded(
      @TempDir Path directory) throws IOException, InterruptedException {
    try (NodeFixture fixture = new NodeFixture(directory, "size: 3\n  forming-deadline: 2s")) {
      Map<String, String> nodes = nodes(3);
      EtcdId cluster = founded(fixture, nodes);
      fixture.api(address(1)).put("key", "value");
      fixture.kill("i-2");
      fixture.kill("i-3");
      fixture.run("i-4", address(4));

      assertThatThrownBy(() -> fixture.api(address(1)).confirm()).isInstanceOf(EtcdSilence.class);
      Eventually.holds(
          "the newcomer sees that the cluster is formed and without a quorum",
          NodeFixture.TIMEOUT,
          () -> fixture.logText("i-4").contains("is formed and no quorum of it answers"));
      assertThat(new EtcdDirectory(fixture.data("i-4"), Time.system()).identity()).isEmpty();

      fixture.run("i-2", address(2));
      fixture.run("i-3", address(3));
      nodes.put("i-4", address(4));
      assertThat(fixture.awaitMembers(nodes)).isEqualTo(cluster);
      assertThat(fixture.api(address(4)).get("key")).contains("value");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 10_000})
  void aMemberWhoseLogIsDamagedIsReplaced(int place, @TempDir Path directory)
      throws IOException, InterruptedException {
    try (NodeFixture fixture = new NodeFixture(directory, "size: 3")) {
      Map<String, String> nodes = nodes(3);
      EtcdId cluster = founded(fixture, nodes);
      fixture.api(address(1)).put("key", "value".repeat(5_000));
      EtcdId damaged = fixture.api(address(3)).status().memberId();

      fixture.damageLog("i-3", place);

      Eventually.holds(
          "it has joined anew",
          NodeFixture.TIMEOUT,
          () -> !fixture.api(address(3)).status().memberId().equals(damaged));
      assertThat(fixture.awaitMembers(nodes)).isEqualTo(cluster);
      assertThat(fixture.logText("i-3")).contains("damaged", "to join anew");
    }
  }

  @Test
  void allThatAreKilledComeBackWithTheirDisks(@TempDir Path directory)
      throws IOException, InterruptedException {
    try (NodeFixture fixture = new NodeFixture(directory, "size: 3")) {
      Map<String, String> nodes = nodes(3);
      EtcdId cluster = founded(fixture, nodes);
      fixture.api(address(2)).put("key", "value");
      for (String node : List.copyOf(nodes.keySet())) {
        fixture.kill(node);
      }

      assertThat(founded(fixture, nodes)).isEqualTo(cluster);
      assertThat(fixture.api(address(1)).get("key")).contains("value");
    }
  }
}
