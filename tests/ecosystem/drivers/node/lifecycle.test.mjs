// Cancels and outlives every call of the TypeScript client. Run it with ../../local_node.py.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import net from "node:net";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Change, connect, LockHeldError, RejectedError, UnknownOutcomeError } from "gamutdb";

const ADDRESS = process.env.GAMUT_ADDRESS;
const LEASE = { leaseMs: 600_000 };
const direct = connect(ADDRESS, { timeoutMs: 60_000 });
const [letters, scratch] = [direct.table("letters"), direct.table("scratch")];
const users = direct.table("users");
const change = new Change({}).set("n", 1);

const ITERATORS = {
  "Table.scan": (db, signal) => db.table("letters").scan({ signal }),
  "Table.query": (db, signal) => db.table("letters").query("by-n", { equal: 1, signal }),
  "Table.changes": (db, signal) => db.table("letters").changes("start", { signal }),
};
const READS = {
  "Client.lock": (db, signal) => db.lock(randomUUID(), { ...LEASE, signal }),
  "Client.withLock": (db, signal) => db.withLock(randomUUID(), assert.fail, { ...LEASE, signal }),
  "Client.createTable": (db, signal) => db.createTable("letters", { existOk: true, signal }),
  "Client.tables": (db, signal) => db.tables({ signal }),
  "Client.readAll": (db, signal) => db.readAll([[letters, "a"]], { signal }),
  "Consumer.restart": (db, signal) => db.consumer("c").restart(letters, "now", { signal }),
  "Table.get": (db, signal) => db.table("letters").get("a", { signal }),
  "Table.getMany": (db, signal) => db.table("letters").getMany(["a"], { signal }),
  "Table.scanPage": (db, signal) => db.table("letters").scanPage({ signal }),
  "Table.count": (db, signal) => db.table("letters").count({ signal }),
  "Table.queryPage": (db, signal) => db.table("letters").queryPage("by-n", { equal: 1, signal }),
  "Table.queryCount": (db, signal) => db.table("letters").queryCount("by-n", { equal: 1, signal }),
  "Table.indexes": (db, signal) => db.table("letters").indexes({ signal }),
  "Table.indexDuplicates": (db, signal) => db.table("users").indexDuplicates("by-n", { signal }),
  "Table.waitForIndex": (db, signal) => db.table("users").waitForIndex("by-n", { signal }),
  "Table.readChanges": (db, signal) => db.table("letters").readChanges("start", { signal }),
  "Table.scan": (db, signal) => ITERATORS["Table.scan"](db, signal).next(),
  "Table.query": (db, signal) => ITERATORS["Table.query"](db, signal).next(),
  "Table.changes": (db, signal) => ITERATORS["Table.changes"](db, signal).next(),
  "Transaction.get": (db, signal) => db.transaction((tx) => tx.get(letters, "a"), { signal }),
  "Transaction.getMany": (db, signal) =>
    db.transaction((tx) => tx.getMany(letters, ["a"], { signal })),
  "Transaction.scan": (db, signal) => db.transaction(STEPS["Transaction.scan"], { signal }),
  "Transaction.query": (db, signal) => db.transaction(STEPS["Transaction.query"], { signal }),
  "Transaction.deleteRange": (db, signal) =>
    db.transaction(STEPS["Transaction.deleteRange"], { signal }),
};
const WRITES = {
  "Client.transaction": (db, signal) => db.transaction((tx) => tx.put(scratch, "k", 1), { signal }),
  "Client.alterTable": (db, signal) => db.alterTable("scratch", { ttl: "never", signal }),
  "Client.dropTable": (db, signal) => db.dropTable("none", { signal }),
  "Table.put": (db, signal) => db.table("scratch").put("k", 1, { signal }),
  "Table.putMany": (db, signal) => db.table("scratch").putMany([["k", 1]], { signal }),
  "Table.delete": (db, signal) => db.table("scratch").delete("k", { signal }),
  "Table.change": (db, signal) => db.table("scratch").change("d", change, { signal }),
  "Table.increment": (db, signal) => db.table("scratch").increment("n", 1, { signal }),
  "Table.deleteRange": (db, signal) => db.table("scratch").deleteRange({ within: "k", signal }),
  "Table.createIndex": (db, signal) => db.table("none").createIndex("i", ["n"], { signal }),
  "Table.dropIndex": (db, signal) => db.table("none").dropIndex("i", { signal }),
};
const STEPS = {
  "Transaction.get": (tx) => tx.get(letters, "a"),
  "Transaction.scan": (tx) => tx.scan(letters, { within: "a" }),
  "Transaction.query": (tx) => tx.query(users, "by-n", { equal: 1 }),
  "Transaction.deleteRange": (tx) => tx.deleteRange(scratch, { within: "absent" }),
  "Transaction.put": (tx) => tx.put(scratch, "k", 1),
  "Transaction.delete": (tx) => tx.delete(scratch, "k"),
  "Transaction.change": (tx) => tx.change(scratch, "d", change),
};
// The tests of locks and consumers cover the first three. The others do not block.
const OTHERS = [
  "Client.close",
  "Lock.release",
  "Consumer.run",
  "Client.consumer",
  "Client.table",
  "Client.session",
];

/**
 * Defines a test with a client behind a relay. `stall()` resolves when the next request arrives,
 * to a function that forwards it. The test's time limit is far less than the client's timeouts.
 */
function relayed(name, body, attemptTimeoutMs = 120_000) {
  test(name, { timeout: 20_000 }, async (t) => {
    const stalls = [];
    const [host, port] = ADDRESS.split(":");
    const relay = net.createServer((client) => {
      const node = net.connect(port, host).unref();
      node.on("error", () => client.destroy()).pipe(client.unref());
      client.on("error", () => undefined);
      client.on("data", (data) => {
        if (stalls.length === 0) node.write(data);
        else stalls.pop()(() => node.write(data));
      });
    });
    await once(relay.listen(0, "127.0.0.1"), "listening");
    const address = `127.0.0.1:${relay.address().port}`;
    const db = connect(address, { timeoutMs: 120_000, attemptTimeoutMs });
    t.after(() => db.close().then(() => relay.close()));
    await db.table("scratch").put("k", 1);
    await body(db, () => new Promise((resolve) => stalls.push(resolve)));
  });
}

async function assertFree(name) {
  assert.ok(await direct.withLock(name, (lock) => lock.isHeld, { waitMs: 10_000 }));
}

test("every method is listed", () => {
  const declared = ["Client", "Consumer", "Table", "Transaction", "Lock"].flatMap((type) => {
    const file = new URL(`${type.toLowerCase()}.d.ts`, import.meta.resolve("gamutdb"));
    const methods = readFileSync(file, "utf8").matchAll(/^ {4}(?!constructor)(\w+)[<(]/gm);
    return [...methods].map(([, method]) => `${type}.${method}`);
  });
  const listed = [...Object.keys({ ...READS, ...WRITES, ...STEPS }), ...OTHERS];
  assert.deepEqual(new Set(declared), new Set(listed));
});

for (const [name, call] of Object.entries({ ...READS, ...WRITES })) {
  relayed(`close ends ${name}, and rejects it afterward`, async (db, stall) => {
    const arrived = stall();
    const ended = assert.rejects(call(db), name in WRITES ? UnknownOutcomeError : RejectedError);
    await Promise.all([ended, arrived.then(() => db.close())]);
    await assert.rejects(call(db.session()), { name: "RejectedError", message: /closed/ });
  });
}

for (const [name, call] of Object.entries(READS)) {
  relayed(`a signal ends ${name} with its reason`, async (db, stall) => {
    const [stop, reason] = [new AbortController(), new Error("stopped")];
    stall().then(() => stop.abort(reason));
    await assert.rejects(call(db, stop.signal), reason);
    await assert.rejects(call(db, stop.signal), reason);
    assert.ok(await db.table("letters").get("a"));
  });
}

for (const [name, call] of Object.entries(WRITES)) {
  relayed(
    `a signal leaves the outcome of ${name} unknown only once it is sent`,
    async (db, stall) => {
      const [stop, reason] = [new AbortController(), new Error("stopped")];
      stall().then(() => stop.abort(reason));
      await assert.rejects(call(db, stop.signal), UnknownOutcomeError);
      await assert.rejects(call(db, stop.signal), (error) => error === reason);
    },
  );
}

relayed("a signal ends calls that wait for their turn, without a warning", async (db, stall) => {
  const [session, stop] = [db.session(), new AbortController()];
  const table = session.table("scratch");
  process.once("warning", assert.fail);
  const [arrived, first] = [stall(), table.put("k", 1)];
  const waiting = Array.from({ length: 50 }, () => table.put("k", 2, { signal: stop.signal }));
  const forward = await arrived;
  stop.abort();
  await Promise.all(waiting.map((each) => assert.rejects(each, { name: "AbortError" })));
  forward();
  await first;
  assert.equal((await table.get("k")).value, 1);
  process.off("warning", assert.fail);
});

for (const [name, start] of Object.entries(ITERATORS)) {
  relayed(`${name} delivers no more of its page after close`, async (db) => {
    const iterator = start(db);
    await iterator.next();
    await db.close();
    await assert.rejects(iterator.next(), RejectedError);
  });

  relayed(`return ends a pending read of ${name}, and frees its session`, async (db, stall) => {
    const session = db.session();
    const iterator = start(session);
    stall().then(() => iterator.return());
    assert.deepEqual(await iterator.next(), { done: true, value: undefined });
    assert.ok(await session.table("letters").get("a"));
  });
}

test("a feed delivers no more of its page after its signal", async () => {
  const stop = new AbortController();
  const feed = letters.changes("start", { signal: stop.signal });
  await feed.next();
  stop.abort();
  await assert.rejects(feed.next(), { name: "AbortError" });
});

test("a transaction is unusable however it has ended", async () => {
  for (const fails of [false, true]) {
    const key = randomUUID();
    let ended, unawaited;
    const body = async (tx) => {
      tx.put(scratch, key, (await tx.get(letters, "a")).value);
      [ended, unawaited] = [tx, tx.get(letters, "b")];
      if (fails) throw new RangeError();
    };
    await direct.transaction(body).catch(() => undefined);
    assert.equal((await scratch.get(key)) === undefined, fails);
    for (const step of [...Object.values(STEPS), () => unawaited]) {
      await assert.rejects(async () => step(ended), /has ended/);
    }
  }
});

test("a generator is rejected as the function of a transaction or lock", async () => {
  for (const body of [function* () {}, async function* () {}]) {
    await assert.rejects(direct.transaction(body), TypeError);
    await assert.rejects(direct.withLock(randomUUID(), body), TypeError);
  }
});

test("the function of a transaction or lock can return an iterator", async () => {
  function* results() {
    yield 1;
  }
  for (const body of [() => letters.scan(), async () => results()]) {
    assert.equal((await (await direct.transaction(body)).next()).done, false);
    assert.equal((await (await direct.withLock(randomUUID(), body)).next()).done, false);
  }
});

test("a binary key can be reused in a transaction, and is returned as bytes", async () => {
  const table = await direct.createTable(`t${randomUUID()}`, { partitions: 1, changes: "1h" });
  const key = Buffer.alloc(1);
  await direct.transaction((tx) => [127, 128].forEach((n) => tx.put(table, key.fill(n), n)));
  const expected = new Set([127, 128].map((n) => [Buffer.of(n), Buffer.of()]));
  const { changes } = await table.readChanges("start", { waitMs: 5000 });
  for (const found of [(await table.scanPage()).items, changes]) {
    assert.deepEqual(new Set(found.map((each) => each.keyBytes)), expected);
  }
});

const ABANDONED_WAITS = {
  "a signal": (db, name) =>
    assert.rejects(db.lock(name, { ...LEASE, signal: AbortSignal.timeout(500) }), DOMException),
  "its timeout": (db, name) =>
    assert.rejects(db.lock(name, { ...LEASE, waitMs: 7500 }), LockHeldError),
  close: (db, name) =>
    Promise.all([assert.rejects(db.lock(name, LEASE)), sleep(500).then(() => db.close())]),
};
for (const [cause, wait] of Object.entries(ABANDONED_WAITS)) {
  relayed(`a wait that ends by ${cause} leaves the lock free`, async (db) => {
    const name = randomUUID();
    await direct.withLock(name, () => wait(db, name));
    await assertFree(name);
  });
}

relayed(
  "a request that arrives after its withdrawal leaves the lock free",
  async (db, stall) => {
    const [name, stop] = [randomUUID(), new AbortController()];
    const arrived = stall().finally(() => stop.abort());
    await assert.rejects(db.lock(name, { ...LEASE, signal: stop.signal }), DOMException);
    (await arrived)();
    await sleep(500);
    await assertFree(name);
  },
  2000,
);

relayed("close waits for a release in progress", async (db, stall) => {
  const lock = await db.lock(randomUUID(), LEASE);
  stall().then((forward) => sleep(200).then(forward));
  await Promise.all([lock.release(), db.close()]);
  await lock.release();
  await assertFree(lock.name);
});
