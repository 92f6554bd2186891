package io.ec2cluster.hosts;

import io.ec2cluster.e2e.clients.Client;
import org.junit.jupiter.api.Tag;

@Tag("full")
@TurnOf(Engine.REDIS)
class RedisClientsIT extends CommonClients {
  RedisClientsIT() {
    super(Engine.REDIS, Client.redis(), 6379);
  }
}
