package io.ec2cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Redis by the manual. */
@TurnOf(Engine.REDIS)
class RedisManualIT extends ByManual {
  private static final String SIGNAL =
      "systemctl kill --kill-whom=main --signal=%s ec2cluster-agent.service";

  RedisManualIT() {
    super(Engine.REDIS, "cache");
  }

  /**
   * The primary dies, its successor is held up just before its promotion, and the third node takes
   * over. Then the successor goes on, cut off from all that could tell it.
   */
  @Test
  void aSuccessorWhoseAgentStallsDuringItsPromotionNeverWrites() throws InterruptedException {
    Await.each(cluster.nodes(), RedisManualIT::allowLoneWrites);
    Host first = cluster.awaitAll();
    List<Host> replicas = cluster.nodesBut(first);
    replicas.forEach(node -> node.run("rm -f /run/promoting; touch /run/hold"));
    first.cutPower();
    Await.until(() -> assertThat(replicas).anyMatch(RedisManualIT::isPromoting));
    Host second = replicas.stream().filter(RedisManualIT::isPromoting).findFirst().orElseThrow();
    Host third = replicas.get(1 - replicas.indexOf(second));
    application.writeBeside(second);

    second.run(SIGNAL.formatted("STOP"));
    third.run("rm /run/hold");
    assertThat(cluster.awaitSuccessorOf(first)).isEqualTo(third);
    application.awaitWriteTo(third);
    second.isolate();
    long overtaken = System.nanoTime();
    second.run(SIGNAL.formatted("CONT"));
    second.run("rm /run/hold");
    // Several times as long as a promotion takes.
    TimeUnit.SECONDS.sleep(8);

    assertThat(application.rows())
        .noneMatch(
            row -> row.server().equals(second.address()) && row.acknowledgedAt() > overtaken);
    second.reconnect();
    first.boot();
    assertThat(cluster.awaitAll()).isEqualTo(third);
    application.assertNeverTwoWriters();
  }

  private static boolean isPromoting(Host node) {
    return node.attempt("test -e /run/promoting").succeeded();
  }

  /** Else a second primary would refuse writes only because it has no replica. */
  private static void allowLoneWrites(Host node) {
    node.run("sed -i 's/replicas-expected: 2/replicas-expected: 0/' " + Manual.CONFIGURATION);
    Await.until(() -> node.run("ec2cluster init"));
    // A running server keeps a setting that is no longer written.
    node.run(
        "REDISCLI_AUTH=$(cat /etc/ec2cluster/redis.password) redis-cli -e"
            + " --tls --cacert "
            + Application.AUTHORITY
            + " CONFIG SET min-replicas-to-write 0");
  }
}
