// The driver for the TypeScript client. See ../../README.md for the protocol.
import assert from "node:assert/strict";
import { createInterface } from "node:readline";
import { gamutdb, unused } from "./usage.mjs";
import * as to from "./values.mjs";

const { choose } = to;
const ABORTED = new Error("aborted");
const UNSUPPORTED = new Error("unsupported");
const ERROR_TYPES = {
  condition_not_met: gamutdb.ConditionError,
  fenced: gamutdb.FencedError,
  lock_held: gamutdb.LockHeldError,
  changes_gone: gamutdb.ChangesGoneError,
  unavailable: gamutdb.UnavailableError,
};
const sessions = new Map();
const locks = new Map();
let client, db;

const CONVERSIONS = {
  table: (name) => db.table(name),
  key: to.key,
  value: to.value,
  amount: to.document,
  at_least: to.document,
  at_most: to.document,
  prefix: to.part,
  within: to.part,
  sort_prefix: to.part,
  equal: (texts) => (texts.length === 1 ? indexBound(texts[0]) : texts.map(to.document)),
  fenced_by({ name, token }) {
    const held = locks.get(name)?.lock;
    return `${held?.token}` === token ? held : { name, token: BigInt(token) };
  },
};

function convert(call) {
  const camelCase = (name) => (name === "ttl" ? "ttlMs" : name.replace(/_(.)/g, (_, c) => c.toUpperCase()));
  return Object.fromEntries(
    Object.entries(call).map(([name, each]) => [camelCase(name), name in CONVERSIONS ? CONVERSIONS[name](each) : each]),
  );
}

function indexBound(json) {
  return to.document(json.startsWith("[") ? json : choose(json, `[${json}]`));
}

function withBounds(options, conversion) {
  for (const name of ["start", "end"]) if (name in options) options[name] = conversion(options[name]);
  return options;
}

function withSignal(options) {
  return choose(options, { ...options, signal: new AbortController().signal });
}

function buildChange(steps, initial) {
  return steps.reduce(
    (change, { op, field, amount, value, ...bounds }) =>
      change[op](field, to.document(amount ?? value ?? "null"), convert(bounds)),
    new gamutdb.Change(initial && to.document(initial)),
  );
}

function keyOf(owner) {
  const parts = (Array.isArray(owner.key) ? owner.key : [owner.key, ""]).map((part) => Buffer.from(part));
  assert.deepEqual(owner.keyBytes, parts);
  return parts.map((part) => part.toString("hex"));
}

function valueOf(owner) {
  if (owner === undefined) return null;
  return Buffer.isBuffer(owner.value) ? { bytes: owner.value.toString("hex") } : { json: to.json(owner.value) };
}

function itemOf(item) {
  if (item === undefined) return null;
  for (const name of item.siblings.length > 1 ? ["value", "version", "expires"] : []) {
    assert.throws(() => item[name], gamutdb.SiblingsError);
  }
  const owners = item.siblings.length > 1 ? item.siblings : choose(item.siblings, [item]);
  const siblings = owners.map((each) => ({
    value: valueOf(each),
    version: each.version,
    expires: each.expires?.getTime() ?? null,
  }));
  return { key: keyOf(item), siblings, context: item.context };
}

function eventOf(event) {
  const { before, after, version, time, position } = event;
  return { key: keyOf(event), before: valueOf(before), after: valueOf(after), version, time: +time, position };
}

function errorOf(error) {
  if (error === UNSUPPORTED) return { unsupported: true };
  if (error === ABORTED) return { error: "aborted" };
  if (error instanceof TypeError) return { error: "invalid_request", message: error.message };
  if (!(error instanceof (ERROR_TYPES[error.code] ?? gamutdb.RejectedError))) return { failure: error.stack };
  const { code, message, currentVersion = null, position } = error;
  return { error: code, message, current_version: currentVersion, position };
}

function responses(results, conversion) {
  return results.map((each) => (each instanceof Error ? errorOf(each) : { ok: conversion(each) }));
}

async function collect(iterator, conversion, count) {
  const all = [];
  for await (const each of iterator) if (all.push(conversion(each)) === count) break;
  return all;
}

/** Acquires a lock with one of the two methods. Returns it with a function that releases it. */
async function acquire(name, options) {
  if (choose(true, false)) {
    const lock = await db.lock(name, options);
    return { lock, release: () => lock.release() };
  }
  return await new Promise((resolve, reject) => {
    const hold = (lock) => new Promise((end) => resolve({ lock, release: () => (end(), finished) }));
    const finished = db.withLock(name, hold, options);
    finished.catch(reject);
  });
}

const operations = {
  unused: () => [...unused],
  async connect({ http, credentials, token, timeoutMs, attemptTimeoutMs }) {
    await client?.close();
    for (const { lock } of locks.values()) assert(lock.signal.aborted && !lock.isHeld);
    locks.clear();
    const addresses = choose(http, [http, http], `${http}, ${http}`);
    client = gamutdb.connect(addresses, { credentials, token, timeoutMs, attemptTimeoutMs });
  },
  open_session({ name, resume }) {
    const token = sessions.get(resume)?.sessionToken;
    sessions.set(name, db.session(token));
    if (resume) assert.equal(sessions.get(name).sessionToken, token);
  },
  async create_table({ table, options, existOk }) {
    assert.equal((await db.createTable(table.name, { ...options, existOk })).name, table.name);
  },
  get: async ({ table, key, ...options }) => itemOf(await table.get(key, options)),
  put: ({ table, key, value, ...options }) => table.put(key, value, options),
  delete: ({ table, key, ...options }) => table.delete(key, options),
  async change({ table, key, steps, initial, ...options }) {
    const { version, numbers } = await table.change(key, buildChange(steps, initial), options);
    return { version, numbers: Object.fromEntries(Object.entries(numbers).map(([name, n]) => [name, to.json(n)])) };
  },
  increment: async ({ table, key, amount, ...bounds }) => to.json(await table.increment(key, amount, bounds)),
  get_many: async ({ table, keys, ...options }) => responses(await table.getMany(keys.map(to.key), options), itemOf),
  async put_many({ table, items, ...options }) {
    const entries = items.map(({ key, value }) => [to.key(key), to.value(value)]);
    return responses(await table.putMany(choose(entries, new Map(entries), entries.values()), options), String);
  },
  scan: ({ table, ...options }) => collect(table.scan(withBounds(options, to.part)), itemOf),
  async scan_pages({ table, ...options }) {
    const pages = [];
    withBounds(options, to.part);
    do {
      const page = await table.scanPage(options);
      pages.push(page.items.map(itemOf));
      options.token = page.token;
    } while (options.token !== undefined);
    return pages;
  },
  query({ table, index, ...options }) {
    if (options.level) throw UNSUPPORTED;
    return collect(table.query(index, withBounds(options, indexBound)), itemOf);
  },
  transaction: ({ steps: calls, abort }) =>
    db.transaction(async (tx) => {
      const reads = [];
      for (const { op, table, key, value, steps, initial, ...options } of calls.map(convert)) {
        if (op === "get") reads.push(valueOf(await tx.get(table, key)));
        if (op === "put") tx.put(table, key, value, options);
        if (op === "delete") tx.delete(table, key, options);
        if (op === "change") tx.change(table, key, buildChange(steps, initial));
      }
      if (abort) throw ABORTED;
      return reads;
    }),
  async read_changes({ table, start, ...options }) {
    for (const changes = []; ; ) {
      const page = await table.readChanges(start, withSignal(options));
      if (page.changes.length === 0) return { changes, position: page.position };
      changes.push(...page.changes.map(eventOf));
      start = page.position;
    }
  },
  follow_changes: ({ table, start, count, ...options }) =>
    collect(table.changes(start, withSignal(options)), eventOf, count),
  async lock({ name, ...options }) {
    const held = await acquire(name, withSignal(options));
    assert(held.lock.isHeld && held.lock.name === name);
    locks.set(name, held);
    return `${held.lock.token}`;
  },
  async unlock({ name }) {
    const { lock, release } = locks.get(name);
    locks.delete(name);
    await release();
    assert(!lock.isHeld && !lock.signal.aborted);
  },
};

for await (const line of createInterface({ input: process.stdin })) {
  const { op, seed, session, complete: _, ...call } = JSON.parse(line);
  to.seed(seed);
  db = session ? sessions.get(session) : client;
  let response;
  try {
    if (!(op in operations)) throw UNSUPPORTED;
    response = { ok: (await operations[op](convert(call))) ?? null };
  } catch (error) {
    response = errorOf(error);
  }
  console.log(JSON.stringify(response));
}
