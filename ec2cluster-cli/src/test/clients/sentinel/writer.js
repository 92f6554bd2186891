// Keeps writing with ioredis and node-redis. SentinelApplications describes the environment.
const { setTimeout: sleep } = require('node:timers/promises');
const Ioredis = require('ioredis');
const { createSentinel } = require('redis');

const { NAMES, FIRST_ADDRESS, PASSWORD: password } = process.env;
const name = 'mymaster';
const endpoints = hosts => hosts.split(' ').map(host => ({ host, port: 26379 }));
const log = key => failure => console.log(new Date().toISOString(), key, String(failure));

async function keepWriting(key, client) {
  for (;;) {
    await client.set(key, 'wrote').catch(log(key));
    await sleep(500);
  }
}

function ioredis(key, hosts, options) {
  const client = new Ioredis({ name, sentinels: endpoints(hosts), password, sentinelPassword: password, ...options });
  keepWriting(key, client.on('error', log(key)));
}

async function nodeRedis(key, hosts) {
  const client = createSentinel({
    name,
    sentinelRootNodes: endpoints(hosts),
    nodeClientOptions: { password },
    sentinelClientOptions: { password },
  });
  await client.on('error', log(key)).connect();
  keepWriting(key, client);
}

ioredis('ioredis', NAMES);
ioredis('ioredis-detector-by-address', FIRST_ADDRESS, { failoverDetector: true });
nodeRedis('node-redis', NAMES);
nodeRedis('node-redis-by-address', FIRST_ADDRESS);
