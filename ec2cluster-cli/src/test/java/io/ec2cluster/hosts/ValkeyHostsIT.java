package io.ec2cluster.hosts;

/** The same with Valkey, which Debian has from 13 on. */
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
