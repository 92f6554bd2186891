package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The template's backups and the answers to Sentinel's clients, under the shipped units. */
@OnHosts
@Timeout(1200)
@TurnOf(Engine.REDIS)
class RedisBackupsIT {
  private static final Engine ENGINE = Engine.REDIS;

  @Test
  void aSubscriberHearsOfALossOfPowerAndFlushedKeysComeBack()
      throws IOException, InterruptedException {
    try (Vpc vpc = new Vpc("redis-backups")) {
      Stack stack = Stack.of(vpc, ENGINE, Program.deb());
      Cluster cluster = new Cluster(vpc, ENGINE, Stack.NAME, stack.launch(ENGINE.dataFolder));
      Host first = cluster.awaitAll();
      Host listener = cluster.nodesBut(first).get(0);
      listener.run(
          """
          sed -i '/^redis:/a\\  sentinel: {listen: "0.0.0.0:26379"}' %s
          systemctl restart ec2cluster-agent
          systemd-run -p StandardOutput=file:/root/heard redis-cli -p 26379 subscribe +switch-master
          """
              .formatted(Manual.CONFIGURATION));
      cluster.awaitAll();
      Await.until(() -> first.run("ec2cluster backup list"));
      redis(first, "SET key wanted");
      first.run("ec2cluster backup now");
      String time = first.run("date -u +%FT%TZ");

      first.cutPower();
      Host second = cluster.awaitSuccessorOf(first);
      Await.until(() ->
          assertThat(listener.run("cat /root/heard"))
              .contains(first.address() + " 6379 " + second.address() + " 6379"));
      Await.until(() -> redis(second, "FLUSHALL"));
      Await.until(() -> redis(second, "SET later key"));

      second.run("ec2cluster restore --accept-data-loss --to " + time);

      // The first primary returns with data from before the restore.
      first.boot();
      assertThat(cluster.awaitAll()).isEqualTo(second);
      for (Host node : cluster.nodes()) {
        assertThat(redis(node, "KEYS \\*")).as("on %s", node).isEqualTo("key");
      }
      first.run("ec2cluster backup verify");
      assertThat(first.attempt("ec2cluster doctor").output()).contains("read, written and pruned");
    }
  }

  private static String redis(Host node, String request) {
    return node.run("REDISCLI_AUTH=of-members redis-cli -e " + request);
  }
}
