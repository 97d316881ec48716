// The conformance driver for the TypeScript client. See ../../driver.py for the protocol.
import { isUtf8 } from "node:buffer";
import { readFileSync } from "node:fs";
import https from "node:https";
import { createInterface } from "node:readline";
import { Change, connect, GamutError, Item, RejectedError, SiblingsError } from "gamutdb";

const { addresses, credentials, timeoutMs } = JSON.parse(process.argv[2]);
const client = connect(addresses, { credentials, timeoutMs });
const locks = new Map();
const takeOne = new Change().add("count", -1, { atLeast: 0 });

function toKey(pair) {
  const parts = pair.map((hex) => Buffer.from(hex, "hex")).map((b) => (isUtf8(b) ? b.toString() : b));
  return parts[1].length > 0 ? parts : parts[0];
}

function fromKey(key) {
  return (Array.isArray(key) ? key : [key, ""]).map((part) => Buffer.from(part).toString("hex"));
}

async function keysOf(items) {
  const keys = [];
  for await (const item of items) keys.push(fromKey(item.key));
  return keys;
}

const agent = new https.Agent({ keepAlive: true, ca: readFileSync(`${credentials}/ca.crt`) });
const authorization = `Bearer ${readFileSync(`${credentials}/token`, "utf8").trim()}`;

function plainCall(host, port, method, body) {
  const headers = { authorization, "content-type": "application/json" };
  const options = { host, port, path: "/v1/tables/bench/items/k", method, agent, headers };
  return new Promise((resolve, reject) => {
    const request = https.request(options, (response) => {
      const chunks = [];
      if (response.statusCode !== 200) reject(new Error(`status ${response.statusCode}`));
      response.on("data", (chunk) => chunks.push(chunk));
      response.on("end", () => resolve(JSON.parse(Buffer.concat(chunks).toString())));
    });
    request.on("error", reject).end(body);
  });
}

const operations = {
  async get({ table, key }) {
    const item = await table.get(key);
    const json = ({ value }) => (Buffer.isBuffer(value) ? { bytes: value.toString("base64") } : { value });
    return item && { values: item.siblings.map(json) };
  },
  put({ table, key, value, bytes, ifAbsent, ifVersion, ttlMs, fence }) {
    const options = { ifAbsent, ttlMs, ...(ifVersion && { ifVersion }), ...(fence && { fencedBy: locks.get(fence) }) };
    return table.put(key, bytes === undefined ? value : Buffer.from(bytes, "base64"), options);
  },
  delete: ({ table, key }) => table.delete(key),
  rewrite: async ({ table, key }) => table.put(key, (await table.get(key)).value),
  async merge({ table, key }) {
    const { siblings, context } = await table.get(key);
    await table.put(key, siblings.flatMap((each) => each.value).sort(), { context });
  },
  take: async ({ table, key }) => (await table.change(key, takeOne)).numbers.count,
  increment: ({ table, key }) => table.increment(key),
  async putMany({ table, keys, value }) {
    const results = await table.putMany(keys.map((key) => [toKey(key), value]), { ifAbsent: true });
    return results.map((each) => each.code ?? "ok");
  },
  getMany: async ({ table, keys }) => (await table.getMany(keys.map(toKey))).map((each) => each instanceof Item),
  scan: ({ table, prefix }) => keysOf(table.scan({ prefix })),
  query: ({ table, index, equal }) => keysOf(table.query(index, { equal })),
  txn: ({ db, table, ops }) =>
    db.transaction(async (tx) => {
      const results = [];
      for (const [kind, key, value] of ops) {
        const elements = (await tx.get(table, key))?.value ?? [];
        if (kind === "append") tx.put(table, key, [...elements, value]);
        results.push([kind, key, kind === "append" ? value : elements]);
      }
      return results;
    }),
  buy: ({ db, table, key, order }) =>
    db.transaction(async (tx) => {
      await tx.get(table, key);
      tx.change(table, key, takeOne);
      tx.put(table, order, 1, { ifAbsent: true });
    }),
  number: ({ db, table, key, readsOrder }) =>
    db.transaction(async (tx) => {
      const number = (await tx.get(table, key)).value;
      if (number === 1) await Promise.all([table.put("o1", 1), table.put(key, 2)]);
      if (readsOrder) await tx.get(table, `o${number}`);
      tx.put(table, `o${number}`, 1, { ifAbsent: true });
      tx.put(table, key, number + 1);
    }),
  audit: ({ db, table, keys }) =>
    db
      .transaction(async (tx) => {
        let total = 0;
        for (const key of keys) total += (await tx.get(table, toKey(key))).value;
        if (total !== 100) throw new RangeError("wrong total");
        return true;
      })
      .catch((error) => (error instanceof RangeError ? false : Promise.reject(error))),
  setAndModify: ({ db, table, key }) =>
    db.transaction((tx) => {
      const value = [1];
      tx.change(table, key, new Change().set("list", value));
      value[0] = 2;
    }),
  async changes({ table, start, count, until = NaN }) {
    const found = [];
    for await (const { key, before, after, position } of table.changes(start)) {
      found.push({ key: fromKey(key), values: [before?.value, after?.value], position });
      if (found.length === count || after?.value === until) return found;
    }
  },
  async poll({ table, waitMs }) {
    const signal = AbortSignal.timeout(waitMs);
    try {
      return Boolean(await table.readChanges("start", { signal }));
    } catch (error) {
      if (!signal.aborted) throw error;
      return false;
    }
  },
  awaitChanges: async ({ table, waitMs }) => (await table.readChanges("start", { waitMs })).position,
  async lock({ db, name, leaseMs, waitMs }) {
    const lock = await db.lock(name, { leaseMs, waitMs });
    locks.set(lock.token, lock);
    return lock.token;
  },
  isHeld: ({ token }) => locks.get(token).isHeld,
  isLost: ({ token }) => locks.get(token).signal.aborted,
  unlock: ({ token }) => locks.get(token).release(),
  close: ({ db }) => db.close(),
  async bench({ table, method, count, plain }) {
    const value = { text: "x".repeat(245) };
    const [host, port] = plain.split(":");
    const start = performance.now();
    for (let i = 0; i < count; i++) {
      if (plain) await plainCall(host, port, method, method === "GET" ? undefined : JSON.stringify(value));
      else await (method === "GET" ? table.get("k") : table.put("k", value));
    }
    return (performance.now() - start) / 1000;
  },
};

async function serve(request) {
  const db = request.session === undefined ? client : client.session(request.session);
  const resolved = { db, table: db.table(request.table ?? "bench"), key: request.key && toKey(request.key) };
  let response;
  try {
    response = { outcome: "ok", result: await operations[request.op]({ ...request, ...resolved }) };
  } catch (error) {
    const isRejected = error instanceof RejectedError || error instanceof SiblingsError;
    const outcome = isRejected ? "rejected" : error instanceof GamutError ? "unknown" : "bug";
    response = { outcome, code: error.code, message: error.stack };
  }
  console.log(JSON.stringify({ ...response, id: request.id, session: db.sessionToken }));
}

createInterface({ input: process.stdin })
  .on("line", (line) => serve(JSON.parse(line)))
  .on("close", () => process.exit());
