// Tests of what only the TypeScript client has. See ../../client_test.py for the shared behavior.
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { test } from "node:test";
import { inspect } from "node:util";
import { Change, connect, ExactNumber, Item, SiblingsError } from "gamutdb";

// A closed client sends nothing, and rejects valid calls with a RejectedError.
const server = createServer().listen(0, "127.0.0.1").unref();
await once(server, "listening");
const address = `127.0.0.1:${server.address().port}`;
const db = connect(address);
await db.close();
const table = db.table("t");

test("arithmetic with an exact number throws instead of concatenating or rounding", () => {
  const balance = new ExactNumber("100.30000000000000004");
  assert.throws(() => balance + 10, TypeError);
  assert.throws(() => balance - 10, TypeError);
  assert.throws(() => balance < 10, TypeError);
  assert.equal(`${balance}`, "100.30000000000000004");
});

test("a filter that nodes would ignore is rejected", async () => {
  const scans = [{ sortPrefix: "2025" }, { prefix: "a", sortPrefix: "2025" }, { end: "" }];
  for (const each of [...scans, { prefix: undefined }, { within: "a", sortPrefix: undefined }]) {
    await assert.rejects(table.scan(each).next(), TypeError);
  }
  for (const each of [{}, { equal: [] }, { start: [] }, { start: 1, end: undefined }]) {
    assert.throws(() => table.query("by-n", each), TypeError);
  }
  await assert.rejects(table.query("by-n", { equal: 0 }).next(), { code: "unavailable" });
});

test("an undefined bound, or a key that does not have two parts, is rejected", async () => {
  for (const bounds of [{ atLeast: undefined }, { atMost: null }]) {
    assert.throws(() => new Change().add("count", -1, bounds), TypeError);
    await assert.rejects(table.increment("k", -1, bounds), TypeError);
  }
  await assert.rejects(table.put(["acme", "orders", "1"], 1), TypeError);
  await assert.rejects(table.getMany([["acme", "orders", "1"]]), TypeError);
});

test("an unknown option is rejected", async () => {
  await assert.rejects(table.get("k", { levle: "linearizable" }), TypeError);
  await assert.rejects(table.getMany(["k"], { levle: "linearizable" }), TypeError);
  await assert.rejects(table.increment("k", -1, { atleast: 0 }), TypeError);
  await assert.rejects(table.scan({ limit: 10 }).next(), TypeError);
  await assert.rejects(table.changes("start", { partitions: 1 }).next(), TypeError);
  assert.throws(() => new Change().add("count", -1, { atleast: 0 }), TypeError);
});

test("a value whose content JSON would omit is rejected", async () => {
  const error = Object.assign(new Error("failed"), { code: 1 });
  const opaque = [error, /a/, new Headers(), new URLSearchParams("a=1"), new WeakMap()];
  for (const value of [...opaque, new Date(NaN)]) {
    await assert.rejects(table.put("k", { value }), /JSON cannot represent/);
  }
  await assert.rejects(table.putMany([["k", () => 1]]), /JSON cannot represent/);
  const tagged = { [Symbol.toStringTag]: "Order", id: 1 };
  await assert.rejects(table.put("k", [{}, Object.create(null), new Date(), tagged]), /closed/);
});

test("a string is not a batch or an entry of its characters", async () => {
  await assert.rejects(table.getMany("abc"), TypeError);
  await assert.rejects(table.putMany(["ab", "cd"]), TypeError);
});

test("a copy of an item has its value, unless it has several", () => {
  const sibling = { value: 1, version: "v" };
  const [one, two] = [new Item("k", [sibling]), new Item("k", [sibling, sibling])];
  assert.deepEqual([{ ...one }.value, JSON.parse(JSON.stringify(one)).value], [1, 1]);
  assert.equal(JSON.parse(JSON.stringify(two)).siblings.length, 2);
  assert.throws(() => two.value, SiblingsError);
});

test("logging a client does not reveal its token", () => {
  assert.doesNotMatch(inspect(connect(address, { token: "s3cret" }), { depth: null }), /s3cret/);
});

test("an empty CA file is rejected", (t) => {
  const credentials = mkdtempSync(`${tmpdir()}/gamut`);
  t.after(() => rmSync(credentials, { recursive: true }));
  writeFileSync(`${credentials}/ca.crt`, "\n");
  assert.throws(() => connect(address, { credentials, token: "t" }), /no PEM certificate/);
});

test("a feed with a position warns about an outage", async () => {
  server.on("request", (_, response) => response.writeHead(429, { "retry-after": 600 }).end());
  const [client, stop] = [connect(address), new AbortController()];
  process.once("warning", (warning) => stop.abort(warning));
  setTimeout(() => stop.abort(), 10_000).unref();
  const feed = client.table("t").changes("p", { signal: stop.signal });
  await assert.rejects(feed.next(), /cannot read the change feed of t/);
  await client.close();
});

test("a subclass of Item can override its getters", () => {
  class Doubled extends Item {
    get value() {
      return 2 * super.value;
    }
  }
  assert.equal(new Doubled("k", [{ value: 2, version: "v" }]).value, 4);
});
