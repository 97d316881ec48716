// Tests of what only the TypeScript client has. See ../../client_test.py for the shared behavior.
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { test } from "node:test";
import { inspect } from "node:util";
import * as gamutdb from "gamutdb";

const { Change, connect, decodeKey, encodeKey, ExactNumber, Item, SiblingsError } = gamutdb;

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
  await assert.rejects(table.scan({ token: "t" }).next(), TypeError);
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

/** Returns a client of a node that responds with `[status, body, headers]`, and grants client IDs. */
async function scripted(t, respond, options) {
  const node = createServer(async (request, response) => {
    const body = Buffer.concat(await request.toArray()).toString();
    const isGrant = request.url.startsWith("/v1/clients");
    const [status, json, headers] = isGrant ? [200, { client: "c" }] : respond(request.url, body);
    response.writeHead(status, { "content-type": "application/json", ...headers });
    response.end(JSON.stringify(json));
  });
  await once(node.listen(0, "127.0.0.1"), "listening");
  const client = connect(`127.0.0.1:${node.address().port}`, options);
  t.after(() => client.close().then(() => node.close()));
  return client.table("t");
}

const rejection = (code) => ({ outcome: "refused", code, reason: code });

test("keys have the encoding that all clients share", () => {
  const { ordered, malformed } = JSON.parse(
    readFileSync(new URL("key-encoding.json", import.meta.url)),
  );
  const typeOf = ({ type, value }) => (type === "tuple" ? value.map(typeOf) : wide(type));
  const wide = (type) => (type === "integer" ? "bigint" : type);
  const parse = {
    integer: BigInt,
    instant: (text) => new Date(text),
    uuid: (text) => text.toLowerCase(),
  };
  const valueOf = ({ type, value }) =>
    type === "tuple" ? value.map(valueOf) : (parse[type] ?? String)(value);
  for (const each of Object.values(ordered).flat()) {
    if (each.type === "instant" && !each.encoded.endsWith("000000Z")) {
      assert.throws(() => decodeKey(each.encoded, "instant"), RangeError);
      continue;
    }
    assert.equal(encodeKey(valueOf(each)), each.encoded);
    assert.deepEqual(decodeKey(each.encoded, typeOf(each)), valueOf(each));
  }
  for (const { types, tuple, encoded } of malformed) {
    assert.throws(
      () => decodeKey(encoded, tuple ? types.map(wide) : wide(types[0])),
      RangeError,
      encoded,
    );
  }
  assert.equal(decodeKey(encodeKey(-7), "integer"), -7);
  assert.throws(() => decodeKey(encodeKey(2n ** 53n + 1n), "integer"), RangeError);
  for (const part of [
    1.5,
    2 ** 53,
    2n ** 63n,
    true,
    null,
    [],
    [[1]],
    new Date(NaN),
    new Date(2 ** 52),
  ]) {
    assert.throws(() => encodeKey(part));
  }
});

test("a filter that JSON would weaken is rejected", async () => {
  const comparisons = [
    undefined,
    {},
    { gt: undefined },
    { gt: 1, lt: Symbol() },
    { in: [1, undefined] },
    { above: 1 },
    [1],
    /a/,
  ];
  for (const where of [undefined, {}, [], ...comparisons.map((a) => ({ a, b: 1 }))]) {
    await assert.rejects(table.deleteRange({ all: true, where }), TypeError);
    await assert.rejects(table.delete("k", { ifFields: where }), TypeError);
  }
  await assert.rejects(table.deleteRange({ within: "k", sortEnd: "" }), TypeError);
  await assert.rejects(table.count({ within: 0, where: { a: null } }), /closed/);
});

test("an option that a node ignores is an error, unlike a parameter of a proxy", async (t) => {
  const headers = (url) => ({
    "gamut-ignored-parameters": url.includes("where") ? "via, where" : "via",
  });
  const old = await scripted(t, (url) => [200, { items: [], token: null }, headers(url)]);
  await assert.rejects(old.scanPage({ where: { a: 1 } }), {
    name: "RejectedError",
    code: "invalid_request",
  });
  assert.deepEqual((await old.scanPage()).items, []);
});

test("a batch reports which of its parts were applied, rejected and not sent", async (t) => {
  const sizes = [];
  const failing = await scripted(t, (_, body) => {
    const results = JSON.parse(body).items.map(() => ({ outcome: "done", version: "v" }));
    return sizes.push(results.length) === 1 ? [200, { results }] : [403, rejection("forbidden")];
  });
  const results = await failing.putMany(Array.from({ length: 2001 }, (_, i) => [i, i]));
  assert.deepEqual(sizes, [1000, 1000]);
  assert.deepEqual([results[999], results[1999].message], ["v", "forbidden"]);
  assert.match(results[2000].message, /^not sent/);
});

test("an interrupted range delete reports its count and token, and is not retried", async (t) => {
  const unknown = { outcome: "unknown", code: "unknown_outcome", deleted: 2, token: "b" };
  const failures = [
    [504, unknown, 7, "b"],
    [502, {}, 5, "a"],
    [403, rejection("forbidden"), 5, "a"],
  ];
  for (const [status, error, deleted, token] of failures) {
    const script = [
      [200, { deleted: 5, token: "a" }],
      [status, error],
      [200, { deleted: 1, token: null }],
    ];
    const failing = await scripted(t, () => script.shift());
    await assert.rejects(failing.deleteRange({ all: true }), {
      name: "IncompleteRangeDeleteError",
      deleted,
      token,
    });
  }
});

test("a drop or alteration is not retried after a lost response", async (t) => {
  let methods, description;
  const node = createServer((request, response) => {
    methods.push(request.method);
    if (request.method !== "GET") return request.socket.destroy();
    response.writeHead(description.code ? 404 : 200, { "content-type": "application/json" });
    response.end(JSON.stringify(description));
  });
  await once(node.listen(0, "127.0.0.1"), "listening");
  const client = connect(`127.0.0.1:${node.address().port}`);
  t.after(() => client.close().then(() => node.close()));
  for (const change of [
    () => client.dropTable("t"),
    () => client.dropTable("t", { missingOk: true }),
    () => client.alterTable("t", { ttl: "1s" }),
    () => client.table("t").dropIndex("i"),
    () => client.table("t").dropIndex("i", { missingOk: true }),
  ]) {
    [methods, description] = [[], {}];
    await assert.rejects(change(), gamutdb.UnknownOutcomeError);
    assert.equal(methods.filter((each) => each !== "GET").length, 1);
  }
  description = rejection("no_such_table");
  await client.dropTable("t", { missingOk: true });
});

test("a logger receives failed attempts without the token", async (t) => {
  const messages = [];
  const logger = { debug: (text) => messages.push(text), warn: assert.fail };
  const script = [
    [503, rejection("unavailable")],
    [200, 1],
  ];
  assert.equal((await (await scripted(t, () => script.shift(), { logger })).get("k")).value, 1);
  const secure = connect(address, { token: "s3cret", timeoutMs: 200, logger });
  await assert.rejects(secure.table("t").get("k"));
  await secure.close();
  assert.match(messages[0], /^GET to 127.0.0.1:\d+ failed: unavailable$/);
  assert.ok(messages.length > 1 && !messages.join().includes("s3cret"));
});

test("a subclass of Item can override its getters", () => {
  class Doubled extends Item {
    get value() {
      return 2 * super.value;
    }
  }
  assert.equal(new Doubled("k", [{ value: 2, version: "v" }]).value, 4);
});
