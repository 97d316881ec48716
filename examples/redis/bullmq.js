// Runs BullMQ jobs on Gamut. Any node may fail.
// REDIS_URL is rediss://USER:TOKEN@HOST:PORT, REDIS_CA is the cluster's CA certificate, and
// REDIS_NODES lists the Redis ports of all nodes as HOST:PORT,HOST:PORT,…
const assert = require("node:assert/strict");
const fs = require("node:fs");
const { FlowProducer, Queue, QueueEvents, Worker } = require("bullmq");

const { password } = new URL(process.env.REDIS_URL);
const tls = { ca: fs.readFileSync(process.env.REDIS_CA) };
const connection = {
  name: "mymaster",
  sentinels: process.env.REDIS_NODES.split(",").map((node) => {
    const [host, port] = node.split(":");
    return { host, port: Number(port) };
  }),
  password,
  sentinelPassword: password,
  tls,
  sentinelTLS: tls,
  enableTLSForSentinelMode: true,
};

async function run(job) {
  if (job.name === "flaky" && job.attemptsMade === 0) throw new Error("try again");
  const children = Object.values(await job.getChildrenValues());
  return children.reduce((sum, each) => sum + each, job.data.number);
}

async function main() {
  const queue = new Queue("sums", { connection });
  const flows = new FlowProducer({ connection });
  const events = new QueueEvents("sums", { connection });
  await events.waitUntilReady();
  const worker = new Worker("sums", run, { connection, concurrency: 4 });

  const children = [1, 2].map((number) => ({ name: "part", queueName: "sums", data: { number } }));
  const jobs = [
    await queue.add("plain", { number: 1 }),
    await queue.add("delayed", { number: 2 }, { delay: 300, priority: 5 }),
    await queue.add("flaky", { number: 3 }, { attempts: 2, backoff: 100 }),
    (await flows.add({ name: "whole", queueName: "sums", data: { number: 1 }, children })).job,
  ];
  const results = await Promise.all(jobs.map((job) => job.waitUntilFinished(events, 60_000)));
  assert.deepEqual(results, [1, 2, 3, 4]);
  assert.equal(await queue.getCompletedCount(), 6);

  await worker.close();
  await queue.obliterate();
  await Promise.all([queue, flows, events].map((each) => each.close()));
  console.log("BullMQ: done");
}

module.exports = { connection };
if (require.main === module) {
  main().catch((failure) => {
    console.error(failure);
    process.exit(1);
  });
}
