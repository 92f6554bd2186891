package io.ec2cluster.hosts;

import org.junit.jupiter.api.Tag;

/** Redis by the manual. */
@Tag("full")
class RedisManualIT extends ByManual {
  RedisManualIT() {
    super(Engine.REDIS, "cache");
  }

  /** Else a second primary would refuse writes only because it has no replica. */
  @Override
  void allowLoneWrites(Host node) {
    node.run("sed -i 's/replicas-expected: 2/replicas-expected: 0/' " + Manual.CONFIGURATION);
    Await.until(() -> node.run("ec2cluster init"));
    // A running server keeps a setting that is no longer written.
    node.run(
        "REDISCLI_AUTH=$(cat /etc/ec2cluster/redis.password) redis-cli -e"
            + " CONFIG SET min-replicas-to-write 0");
  }
}
