// Tests of the TypeScript client that need a node, and that the generated client test does not cover.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { after, afterEach, before, test } from "node:test";
import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { Change, ChangesGoneError, connect, ExactNumber } from "gamutdb";
import { TestDatabase } from "gamutdb/testing";

const FEED = { partitions: 2, changes: "1h" };
const warnings = [];
const logger = { debug() {}, warn: (message) => warnings.push(message) };
const gamut = new TestDatabase({ logger, timeoutMs: 60_000 });
let db;

before(async () => {
  await gamut.start();
  db = gamut.db;
});
afterEach(async () => {
  await gamut.reset();
  warnings.length = 0;
});
after(() => gamut.stop());

function other(t, options) {
  const client = connect(gamut.address, { logger, ...options });
  t.after(() => client.close());
  return client;
}

async function command(...words) {
  const node = gamut.address.replace(/\d+$/, (port) => port - 1);
  const run = promisify(execFile)(process.env.GAMUT_COMMAND ?? "gamut", [
    ...words,
    "--server",
    node,
  ]);
  return (await run).stdout;
}

async function until(condition) {
  for (const deadline = performance.now() + 60_000; !(await condition()); await sleep(50)) {
    assert.ok(performance.now() < deadline, `${condition} is still false; ${warnings}`);
  }
}

/** Runs a consumer until the returned function is called. */
function consume(client, table, handler, options) {
  const stop = new AbortController();
  const running = client.consumer("c", options).run(table, handler, { signal: stop.signal });
  return () => (stop.abort(), running);
}

/** Returns the values that a consumer receives, up to and including `last`. */
async function drain(table, ...last) {
  const values = [];
  const stop = consume(db, table, (change) => values.push(change.after.value));
  await until(() => last.every((each) => values.includes(each)));
  await stop();
  return values;
}

const entries = (count, first = 0) => Array.from({ length: count }, (_, i) => [i, first + i]);

test("a reset removes tables, flags and locks", async (t) => {
  for (const name of "abcde") await (await db.createTable(name)).put("k", 1);
  await fetch(`http://${gamut.address}/v1/flags/f`, {
    method: "PUT",
    body: '{"percent":1}',
    headers: { "content-type": "application/json" },
  });
  await other(t).lock("a/../b", { leaseMs: 600_000 });
  const start = performance.now();
  await gamut.reset();
  t.diagnostic(`reset: ${Math.round(performance.now() - start)} ms`);
  assert.deepEqual(await db.tables(), []);
  assert.deepEqual(await (await fetch(`http://${gamut.address}/v1/flags`)).json(), { flags: [] });
  await db.lock("a/../b", { waitMs: 0 });
});

test("the fixture rejects a cluster that has tables, and leaves them", async (t) => {
  await db.createTable("precious");
  const { GAMUT_TEST_ADDRESS: earlier = "" } = process.env;
  t.after(() => (process.env.GAMUT_TEST_ADDRESS = earlier));
  process.env.GAMUT_TEST_ADDRESS = gamut.address;
  const second = new TestDatabase();
  await assert.rejects(second.start(), /has tables/);
  await assert.rejects(second.reset(), /not running/);
  await second.stop();
  assert.equal((await db.tables()).length, 1);
});

test("an existing table is compared with the wanted options", async () => {
  const options = {
    ttl: "90m",
    maxValueSize: "64KiB",
    partitions: 2,
    changes: "never",
    existOk: true,
  };
  await db.createTable("t", options);
  await db.createTable("t", options);
  assert.deepEqual(warnings, []);
  await db.createTable("t", { changes: "1d", existOk: true });
  assert.match(warnings.join(), /changes is "never" instead of "1d"/);
});

test("options fix the types of numbers and the form of times in every call", async (t) => {
  const client = other(t, { integers: "bigint", fractions: "number", sortableTimes: true });
  const table = await client.createTable("t", FEED);
  await table.put("k", { n: 1000, at: new Date(0) });
  const { numbers } = await table.change("k", new Change().add("n", 1 / 3).add("count", 1));
  assert.deepEqual(numbers, { n: 1000 + 1 / 3, count: 1n });
  const items = [
    await table.get("k"),
    ...(await table.getMany(["k"])),
    ...(await table.scanPage({ where: { at: new Date(0) } })).items,
    ...(await client.readAll([[table, "k"]])),
    await client.transaction((tx) => tx.get(table, "k")),
    (await table.change("k", new Change().add("count", 0), { returning: "old" })).item,
    (await table.readChanges("start")).changes.at(-1).after,
  ];
  const expected = { ...numbers, at: "1970-01-01T00:00:00.000000000Z" };
  assert.deepEqual(
    items.map((item) => item.value),
    Array(7).fill(expected),
  );
  assert.equal(await table.count(), 1);
  await db.table("t").put("k", new Date(0));
  assert.equal((await table.get("k")).value, "1970-01-01T00:00:00.000Z");
});

test("a change after a put in a transaction has the result that a node computes", async (t) => {
  const table = await other(t, { integers: "exact", fractions: "exact" }).createTable("t");
  const document = {
    n: new ExactNumber("1.50"),
    none: null,
    list: [1, null, {}],
    text: "a",
    big: 10n ** 37n,
  };
  const fields = [
    "n",
    "none",
    "list",
    "text.a",
    "new.a",
    "__proto__.a",
    "big",
    ["none"],
    ["new", "a"],
    ["list", 1],
  ];
  fields.push(["list", 2, "a.b"], ["list", 3], ["list", "length"], ["n", "text"], ["toString"]);
  const steps = [
    (field) => new Change().add(field, -0.25, { atLeast: 0 }),
    (field) => new Change().add(field, new ExactNumber("1e2")),
    (field) => new Change().set(field, 1),
    (field) => new Change().append(field, 1),
    (field) => new Change().remove(field),
  ];
  for (const change of fields.flatMap((field) => steps.map((step) => step(field)))) {
    const outcome = (write) =>
      write.then(
        async () => (await table.get("k")).value,
        (error) => error.details.cause,
      );
    await table.put("k", document);
    const expected = await outcome(table.change("k", change));
    const body = (tx) => (tx.put(table, "k", document), tx.change(table, "k", change));
    assert.deepEqual(await outcome(db.transaction(body)), expected, JSON.stringify(change));
  }
});

test("a transaction reads its change of an item that is a number", async () => {
  const table = await db.createTable("t", { partitions: 1 });
  const add = (amount) =>
    db.transaction(async (tx) => {
      tx.change(table, "k", new Change().add("", amount, { atLeast: 0 }));
      return (await tx.get(table, "k")).value;
    });
  assert.deepEqual([await add(2), await add(3), (await table.get("k")).value], [2, 5, 5]);
  await assert.rejects(add(-6), { reason: "bound" });
});

test("the message of a failed transaction has the table and the key", async () => {
  const table = await db.createTable("t", { partitions: 1 });
  for (const write of [
    (tx, key) => tx.put(table, key, 1, { ifPresent: true }),
    (tx, key) => tx.get(table, key).then(() => tx.put(table, key, 1, { ifPresent: true })),
    (tx, key) => tx.change(table, key, new Change().set("a..b", 1)),
  ]) {
    const body = (tx) => (tx.put(table, "valid", 1), write(tx, ["ann", "first"]));
    await assert.rejects(db.transaction(body), /ann.*first.* table t\b/);
  }
});

test("a failed condition in a batch has the table and the key", async () => {
  const table = await db.createTable("t", { partitions: 1 });
  const [{ table: name, key }] = await table.putMany([[7, 1]], { ifPresent: true });
  assert.deepEqual([name, key], ["t", 7]);
});

test("a batch read that needs no request leaves no unhandled rejection after an abort", async () => {
  const [table, stop] = [await db.createTable("t", { partitions: 1 }), new AbortController()];
  const body = async (tx) => {
    await tx.get(table, "k");
    stop.abort();
    await tx.getMany(table, ["k"]);
    await setImmediate();
  };
  await assert.rejects(db.transaction(body, { signal: stop.signal }), { name: "AbortError" });
});

test("only true selects the whole table in a range delete", async () => {
  const table = await db.createTable("t", { partitions: 1 });
  await table.put("k", 1);
  await assert.rejects(table.deleteRange({ all: "false" }), { code: "invalid_request" });
  assert.equal(await table.deleteRange({ all: true }), 1);
});

test("an empty bound deletes nothing", async () => {
  const table = await db.createTable("t", { partitionBy: "range", splitAt: "m" });
  await table.put(["a", "1"], 1);
  for (const empty of ["", new Uint8Array()]) {
    for (const range of [
      ...["sortPrefix", "sortStart", "sortEnd"].map((name) => ({ within: "a", [name]: empty })),
      ...["prefix", "within", "end"].map((name) => ({ all: true, [name]: empty })),
      { start: empty, end: "b" },
    ]) {
      const rejection = { name: "TypeError", message: /must not be empty/ };
      await assert.rejects(table.deleteRange(range), rejection);
      const body = (tx) => tx.deleteRange(table, range);
      await assert.rejects(db.transaction(body), rejection);
    }
  }
  assert.equal(await table.count({ within: "a", sortPrefix: "", sortStart: "" }), 1);
});

test("a transaction returns and reports keys in the form of a scan", async () => {
  const table = await db.createTable("t", { partitions: 1 });
  const keys = [
    ["a", "1"],
    ["a", Buffer.of(255)],
  ];
  for (const key of keys) await table.put(key, { n: 1 });
  const scan = async (tx) => (await tx.scan(table, { within: "a" })).map((item) => item.key);
  assert.deepEqual(await db.transaction(scan), keys);
  const scanAfterPut = async (tx) => {
    tx.put(table, (await scan(tx))[0], 1);
    await scan(tx);
  };
  await assert.rejects(db.transaction(scanAfterPut), /key \[ 'a', '1' \] of table t/);
});

test("the order and spelling of a list option do not make a table differ", async () => {
  const options = {
    partitionBy: "range",
    splitAt: "m",
    whenOverloaded: "scans=off,level=eventual",
  };
  await db.createTable("t", options);
  await db.createTable("t", { ...options, existOk: true });
  assert.deepEqual(warnings, []);
});

test("a failed field condition on a key that was read is reported with the caller's key", async () => {
  const table = await db.createTable("t");
  const key = [7, new Date(0)];
  await table.put(key, { status: "paid" });
  const pay = async (tx) =>
    tx.put(table, key, (await tx.get(table, key)).value, { ifFields: { status: "open" } });
  await assert.rejects(db.transaction(pay), {
    name: "ConditionError",
    table: "t",
    key,
    reason: "fields",
  });
});

test("an oversized filter gets a clear error", async () => {
  const table = await db.createTable("t");
  for (const size of [9_000, 100_000]) {
    await assert.rejects(table.count({ where: { a: "x".repeat(size) } }), /filter has \d+ bytes/);
  }
});

test("a consumer retries a failed change, has a lag metric, and resumes and restarts", async () => {
  const table = await db.createTable("t", FEED);
  await table.putMany(entries(20));
  const handled = [];
  const stop = consume(db, table, (change) => {
    if (warnings.length === 0) throw new Error("no mail server");
    handled.push(change);
  });
  await until(() => handled.length === 20);
  assert.match(warnings[0], /will retry it: Error: no mail server/);
  const metrics = async () => (await fetch(`http://${gamut.address}/metrics`)).text();
  await until(async () =>
    /^gamut_consumer_partitions_behind\{consumer="c",table="t"\} 0/m.test(await metrics()),
  );
  await stop();
  const saved = await db.table("consumers").scanPage();
  assert.deepEqual(
    saved.items.map((item) => item.key),
    [
      ["c", "t/0"],
      ["c", "t/1"],
    ],
  );
  await table.put("k", 20);
  assert.deepEqual(await drain(table, 20), [20]);

  const rest = handled
    .filter(({ lock }) => lock === handled[0].lock)
    .slice(1)
    .map(({ after }) => after.value);
  await db.consumer("c").restart(table, handled[0].position);
  assert.deepEqual(
    (await drain(table, ...rest)).filter((value) => value < 20),
    rest,
  );
  await db.consumer("c").restart(table, "start");
  assert.equal((await drain(table, ...entries(21).map(([n]) => n))).length, 21);

  await db.dropTable("t");
  await db.createTable("t", FEED);
  await assert.rejects(db.consumer("c").run(table, assert.fail), ChangesGoneError);
  await db.consumer("c").restart(table, "start");
  await table.put("k", 21);
  assert.deepEqual(await drain(table, 21), [21]);
});

test("a restart at now skips only earlier changes", async () => {
  const table = await db.createTable("t", FEED);
  await table.putMany(entries(10, -10));
  // This table has no partitions before its first item.
  const unsplit = await db.createTable("unsplit", { ...FEED, partitionBy: "range" });
  for (const each of [table, unsplit]) {
    await db.consumer("c").restart(each, "now");
    await each.putMany(entries(10));
    const values = [];
    const stop = consume(db, each, ({ after }) => values.push(after.value), { start: "now" });
    await until(() => values.length >= 10).finally(stop);
    assert.deepEqual(values.sort(), [...Array(10).keys()]);
  }
});

test("two consumers divide the partitions, and one continues when the other is closed", async (t) => {
  const [table, client, values] = [await db.createTable("t", FEED), other(t), [[], []]];
  const handler = (i) => (change) => values[i].push(change.after.value);
  const closed = assert.rejects(client.consumer("c").run(table, handler(0)), /closed/);
  let count = 0;
  const write = () => table.putMany(entries(10, (count += 10) - 10));
  await until(async () => (await write(), values[0].length > 0));
  const stop = consume(db, table, handler(1));
  await until(async () => (await write(), values[1].length > 0));
  await client.close();
  await closed;
  await write();
  await until(() => values.flat().length >= count);
  await stop();
  assert.deepEqual(
    values.flat().sort((a, b) => a - b),
    entries(count).map(([n]) => n),
  );
});

test("a consumer finishes the partitions of a migrated table before the new ones", async () => {
  const table = await db.createTable("t", FEED);
  await table.put("first", -1);
  await drain(table, -1);
  await table.putMany(entries(10));
  await command("table", "alter", "t", "--partitions", "3");
  await table.putMany(entries(10, 10));
  const all = entries(20).map(([n]) => n);
  const values = await drain(table, ...all);
  assert.deepEqual(
    values.map((value) => value >= 10),
    all.map((value) => value >= 10),
  );
  await db.consumer("c").restart(table, "start");
  assert.equal((await drain(table, ...all)).length, 21);
});

test("a handler that does not finish is abandoned, and its change is delivered again", async () => {
  const table = await db.createTable("t", FEED);
  await table.put("k", 1);
  await table.put("k", 2);
  let lock;
  const stop = consume(
    db,
    table,
    (change) => change.after.value === 2 && new Promise(() => (lock = change.lock)),
  );
  await until(() => lock);
  await stop();
  assert.ok(lock.signal.aborted);
  assert.deepEqual(await drain(table, 2), [2]);
});

test("a consumer continues past siblings, and saves its position once they are merged", async () => {
  const table = await db.createTable("t", { ...FEED, partitions: 1, strategy: "leaderless" });
  const context = await table.put("k", 1).then(async () => (await table.get("k")).context);
  for (const value of [2, 3]) await table.put("k", value, { context });
  await table.put("later", 4);
  await drain(table, 4);
  assert.match(warnings.join(), /siblings are merged/);
  await table.put("k", 5, { context: (await table.get("k")).context });
  assert.deepEqual(await drain(table, 5), [4, 5]);
  await table.put("k", 6, { context: (await table.get("k")).context });
  assert.deepEqual(await drain(table, 6), [6]);
});

test("a function never sees two versions of a key", async (t) => {
  const table = await db.createTable("t", { partitions: 1 });
  await table.put("k", { n: 1, m: 1 });
  const seen = [];
  await db.transaction(async (tx) => {
    seen.push((await tx.scan(table, { select: ["n"] }))[0].value);
    if (seen.length === 1) await other(t).table("t").put("k", { n: 2, m: 2 });
    const item = await tx.get(table, "k").catch((error) => ({ value: error.code }));
    seen.push(item.value);
  });
  assert.deepEqual(seen, [{ n: 1 }, "transaction_conflict", { n: 2 }, { n: 2, m: 2 }]);
});

test("a transaction accepts a limit from a URL, as a scan does", async () => {
  const table = await db.createTable("t", { partitions: 1 });
  await table.putMany(entries(2));
  let runs = 0;
  const body = (tx) => (assert.equal(++runs, 1), tx.scan(table, { limit: "1" }));
  assert.equal((await db.transaction(body)).length, 1);
});

test("a transaction rejects an item with siblings", async () => {
  const table = await db.createTable("t", { partitions: 1, strategy: "leaderless" });
  const context = await table.put("k", 1).then(async () => (await table.get("k")).context);
  for (const value of [2, 3]) await table.put("k", value, { context });
  await assert.rejects(
    db.transaction((tx) => tx.get(table, "k")),
    { code: "invalid_request", message: /does not support transactions/ },
  );
});

test("an error that cannot be validated is replaced", async () => {
  const table = await db.createTable("t", FEED);
  await table.createIndex("lagging", ["n"], { scope: "global" });
  const body = async (tx) => assert.ok((await tx.query(table, "lagging", { equal: 1 })).length);
  await assert.rejects(db.transaction(body), /asynchronous/);
});

test("a range delete that is not awaited fails the transaction", async () => {
  const table = await db.createTable("t", { partitions: 1 });
  const body = (tx) => (void tx.deleteRange(table, { all: true }), tx.put(table, "k", 1));
  await assert.rejects(db.transaction(body), /await it/);
  assert.equal(await table.count(), 0);
});

test("a bypass is logged once for each call site", async () => {
  const table = await db.createTable("t", { partitions: 1 });
  for (let i = 0; i < 2; i++) {
    await db.transaction(async (tx) => {
      await table.get("a");
      await Promise.all([table.get("b"), tx.get(table, "c"), tx.scan(table)]);
    });
  }
  await table.get("d");
  assert.equal(warnings.length, 2);
  for (const each of warnings) assert.match(each, /^Table.get at .*features.test.mjs:\d+/);
});

test("strict mode rejects only the work of a running function", async (t) => {
  const strict = other(t, { strictTransactions: true });
  const table = await strict.createTable("t", { partitions: 1 });
  let start, end, later;
  const unrelated = new Promise((resolve) => (start = resolve)).then(() => table.put("a", 1));
  await strict.transaction(async () => {
    start();
    await unrelated;
    await assert.rejects(table.put("bypass", 1), { code: "invalid_request" });
    later = new Promise((resolve) => (end = resolve)).then(() => table.put("b", 1));
  });
  end();
  await later;
  assert.equal(await table.count(), 2);
});
