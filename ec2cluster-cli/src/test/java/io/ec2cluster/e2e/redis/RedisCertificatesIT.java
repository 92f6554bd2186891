package io.ec2cluster.e2e.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ec2cluster.e2e.redis.RedisNodes.Node;
import io.ec2cluster.e2e.support.Authority;
import io.ec2cluster.e2e.support.Eventually;
import io.ec2cluster.internal.os.fake.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Redis with the cluster's own authority, as its clients see it. */
@Tag("ci")
@Timeout(300)
class RedisCertificatesIT {
  @Test
  void agentRenewsTheCertificateOfServerAndSentinelPort() throws Exception {
    try (RedisNodes nodes = new RedisNodes()) {
      int sentinel = LoopbackPorts.free();
      Node first = nodes.node(11);
      Node second = nodes.node(12);
      Files.writeString(
          first.folder().resolve("config.yaml"),
          """
            sentinel: {listen: "127.0.0.11:%d", tls: true}
          agent: {listen: "127.0.0.11:%d", tasks: {certificates renew: 1s}}
          """
              .formatted(sentinel, LoopbackPorts.free()),
          StandardOpenOption.APPEND);
      Authority.turnOn(first);
      Authority.turnOn(second);
      nodes.initAtOnce(List.of(first, second)).forEach(result -> result.expect(0));
      nodes.start(first, "agent");
      Path authority = Authority.printed(nodes);
      Function<Integer, String> shown = port -> Authority.shown(authority, first.address(), port);
      String before = shown.apply(nodes.port());
      Eventually.holds(() -> assertThat(shown.apply(sentinel)).isEqualTo(before));

      Files.writeString(first.folder().resolve("data.ec2cluster-tls/node.pem"), "damaged");

      Eventually.holds(() ->
          assertThat(shown.apply(nodes.port()))
              .isNotEqualTo(before)
              .isEqualTo(shown.apply(sentinel)));
      nodes.run(second, "status").expect(0);
    }
  }

  @Test
  void onlyANewClusterHasToChoosePlainText() throws Exception {
    try (RedisNodes nodes = new RedisNodes()) {
      Node first = beyondLoopback(nodes.node(11));
      Path file = first.folder().resolve("config.yaml");
      String undecided = Files.readString(file);
      assertThat(nodes.run(first, "init").expect(2).text("message"))
          .contains("plain text", "certificates", "redis.tls: false");
      assertThat(nodes.isRunning(first)).isFalse();

      Files.writeString(file, undecided + "  tls: false\n");
      nodes.run(first, "init").expect(0);
      assertThat(nodes.run(first, "status").output()).doesNotContain("plain text");

      Files.writeString(file, undecided);
      nodes.stop(first);
      nodes.run(first, "init").expect(0);
      nodes.run(beyondLoopback(nodes.node(12)), "init").expect(0);
      assertThat(nodes.run(first, "status").expect(0).output())
          .contains("tls-missing", "plain text");
    }
  }

  /** Redis passes over an address with a dash that the machine lacks (redis.conf, "bind"). */
  private static Node beyondLoopback(Node node) throws IOException {
    Files.writeString(
        node.folder().resolve("config.yaml"),
        "  listen-addresses: [%s, -192.0.2.1]\n".formatted(node.address()),
        StandardOpenOption.APPEND);
    return node;
  }

  @Test
  void runningServerRefusesTheSwitchAndAStoppedOneTakesIt() throws Exception {
    try (RedisNodes nodes = new RedisNodes()) {
      Node node = nodes.node(11);
      nodes.run(node, "init").expect(0);
      Authority.turnOn(node);

      for (String command : List.of("reload", "init", "restart")) {
        assertThat(nodes.run(node, command).expect(2).output()).contains("could no longer connect");
      }
      assertThat(nodes.isPrimary(node)).isTrue();

      nodes.stop(node);
      nodes.run(node, "init").expect(0);
      // The server still has to be reached when its certificate is trusted no more.
      Files.delete(Authority.secret(nodes));
      nodes.run(node, "certificates", "renew", "--force").expect(0);
      Authority.shown(Authority.printed(nodes), node.address(), nodes.port());
    }
  }
}
