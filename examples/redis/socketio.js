// Connects two socket.io servers through different Gamut nodes.
// REDIS_URL is rediss://USER:TOKEN@HOST:PORT, REDIS_CA is the cluster's CA certificate, and
// REDIS_NODES lists the Redis ports of all nodes as HOST:PORT,HOST:PORT,…
const assert = require("node:assert/strict");
const { once } = require("node:events");
const fs = require("node:fs");
const http = require("node:http");
const { createAdapter } = require("@socket.io/redis-adapter");
const Redis = require("ioredis");
const { Server } = require("socket.io");
const { io } = require("socket.io-client");

async function serve(node) {
  const url = new URL(process.env.REDIS_URL);
  url.host = node;
  const publisher = new Redis(url.href, { tls: { ca: fs.readFileSync(process.env.REDIS_CA) } });
  const subscriber = publisher.duplicate();
  const listener = http.createServer().listen(0, "127.0.0.1");
  await once(listener, "listening");
  const server = new Server(listener, { adapter: createAdapter(publisher, subscriber) });
  await subscriber.ping();
  return { server, port: listener.address().port };
}

async function main() {
  const nodes = process.env.REDIS_NODES.split(",");
  const [first, second] = await Promise.all([nodes[0], nodes.at(-1)].map(serve));
  const client = io(`http://127.0.0.1:${second.port}`);
  await once(client, "connect");

  first.server.emit("news", "hello");
  assert.deepEqual(await once(client, "news"), ["hello"]);
  assert.deepEqual((await first.server.fetchSockets()).map((each) => each.id), [client.id]);
  console.log("socket.io: done");
}

main().then(
  () => process.exit(0),
  (failure) => {
    console.error(failure);
    process.exit(1);
  },
);
