package io.ec2cluster.hosts;

import io.ec2cluster.e2e.clients.Client;

@TurnOf(Engine.REDIS)
class RedisClientsIT extends CommonClients {
  RedisClientsIT() {
    super(Engine.REDIS, Client.redis(), 6379);
  }
}
