// Tests of what only the TypeScript client has. See ../../client_test.py for the shared behavior.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:net";
import { test } from "node:test";
import { Change, connect, ExactNumber } from "gamutdb";

// A closed client sends nothing, and rejects valid calls with a RejectedError.
const server = createServer().listen(0, "127.0.0.1").unref();
await once(server, "listening");
const db = connect(`127.0.0.1:${server.address().port}`);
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
