// The BullMQ side of redis_test.py: a worker that records job numbers, or with a count, a producer.
const fs = require("node:fs");
const { Queue, Worker } = require("bullmq");
const { connection } = require("./bullmq.js");

async function produce(count) {
  const queue = new Queue("failover", { connection });
  queue.on("error", (error) => console.error(error.message));
  for (let first = 0; first < count; first += 10) {
    const numbers = Array.from({ length: 10 }, (_, i) => first + i);
    await Promise.all(numbers.map((number) => queue.add("record", { number })));
  }
  await queue.close();
}

function work() {
  const record = async (job) => fs.appendFileSync(process.env.PROCESSED, `${job.data.number}\n`);
  const options = { connection, concurrency: 8, lockDuration: 5000, stalledInterval: 5000 };
  new Worker("failover", record, options).on("error", (error) => console.error(error.message));
}

if (process.argv[2]) produce(Number(process.argv[2]));
else work();
