/** Redis and Valkey. The module is open, because core reads its records. */
open module io.ec2cluster.redis {
  requires transitive io.ec2cluster.core;
  requires com.google.common;
  requires jdk.net;
  requires org.apache.commons.pool2;
  requires org.slf4j;
  requires redis.clients.jedis;

  exports io.ec2cluster.redis;

  provides io.ec2cluster.spi.EngineModule with
      io.ec2cluster.redis.RedisEngine;
}
