package io.ec2cluster.hosts;

import org.junit.jupiter.api.Tag;

/** The same with Valkey, which Debian has from 13 on. */
@Tag("full")
@TurnOf(Engine.REDIS)
class ValkeyHostsIT extends RedisHostsIT {
  ValkeyHostsIT() {
    vpc.use(Debian.TRIXIE);
  }

  @Override
  String server() {
    return "valkey-server";
  }
}
