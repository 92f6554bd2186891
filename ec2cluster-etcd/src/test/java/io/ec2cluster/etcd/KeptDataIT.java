package io.ec2cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.etcd.internal.api.EtcdId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Real members whose data comes back at other addresses. */
@Tag("ci")
@Timeout(600)
class KeptDataIT {
  private static String address(int node) {
    return "127.86.0." + node;
  }

  @ParameterizedTest
  @MethodSource("io.ec2cluster.etcd.BuiltEtcd#packagedAndBuilt")
  void clusterSurvivesNewNodesForAllItsData(Path binary, @TempDir Path directory)
      throws IOException, InterruptedException {
    try (NodeFixture fixture = new NodeFixture(directory, "size: 3\n  grace: 10m", binary)) {
      for (int node = 1; node <= 3; node++) {
        fixture.run("i-" + node, address(node));
      }
      EtcdId cluster = awaitListed(fixture, 1, 2, 3);
      fixture.api(address(1)).put("key", "last write");

      for (int node = 1; node <= 3; node++) {
        fixture.kill("i-" + node);
      }
      for (int node = 1; node <= 3; node++) {
        move(fixture, node, node + 3);
      }
      assertThat(awaitListed(fixture, 4, 5, 6)).isEqualTo(cluster);
      assertThat(fixture.api(address(4)).get("key")).contains("last write");

      fixture.kill("i-6");
      move(fixture, 6, 7);
      assertThat(awaitListed(fixture, 4, 5, 7)).isEqualTo(cluster);

      EtcdId member = fixture.api(address(7)).status().memberId();
      fixture.kill("i-7");
      fixture.run("i-7", address(8));
      Eventually.holds(
          "the same node is listed at its new address",
          NodeFixture.TIMEOUT,
          () ->
              fixture
                  .api(address(4))
                  .members()
                  .findByPeerUrl(fixture.peerUrl(address(8)))
                  .isPresent());
      assertThat(fixture.api(address(8)).status().memberId()).isEqualTo(member);
    }
  }

  @Test
  void aCopyInAnotherGroupDoesNotStartWhileItsOriginalAnswers(@TempDir Path directory)
      throws IOException, InterruptedException {
    try (NodeFixture original = new NodeFixture(directory.resolve("original"), "size: 1");
        NodeFixture other = new NodeFixture(directory.resolve("other"), "size: 1")) {
      original.run("i-1", address(11));
      original.awaitMembers(Map.of("i-1", address(11)));
      Path note = original.data("i-1").resolve("member/ec2cluster-members");
      Eventually.holds("the members are noted", NodeFixture.TIMEOUT, () -> Files.exists(note));
      Files.createDirectories(other.data("i-2").getParent());
      Process copy =
          new ProcessBuilder(
                  "cp", "-a", original.data("i-1").toString(), other.data("i-2").toString())
              .start();
      assertThat(copy.waitFor()).isZero();

      other.run("i-2", address(12));

      Eventually.holds(
          "the copy is recognised",
          NodeFixture.TIMEOUT,
          () -> other.logText("i-2").contains("answers outside of this group"));
      assertThat(other.logText("i-2")).doesNotContain("starting with the data");

      original.kill("i-1");
      Eventually.holds(
          "without its original it is kept data",
          NodeFixture.TIMEOUT,
          () -> other.logText("i-2").contains("starting with the data"));
    }
  }

  private static void move(NodeFixture fixture, int from, int to) throws IOException {
    fixture.moveData("i-" + from, "i-" + to);
    fixture.run("i-" + to, address(to));
  }

  private static EtcdId awaitListed(NodeFixture fixture, int... nodes) throws InterruptedException {
    Map<String, String> addresses = new LinkedHashMap<>();
    for (int node : nodes) {
      addresses.put("i-" + node, address(node));
    }
    Eventually.holds(
        addresses + " are listed at their addresses",
        NodeFixture.TIMEOUT,
        () ->
            fixture.api(address(nodes[0])).members().members().stream()
                .allMatch(member ->
                    member
                        .peerUrls()
                        .contains(fixture.peerUrl(addresses.getOrDefault(member.name(), "none")))));
    return fixture.awaitMembers(addresses);
  }
}
