// The driver for the TypeScript client. See ../../README.md for the protocol.
import assert from "node:assert/strict";
import { isUtf8 } from "node:buffer";
import { createInterface } from "node:readline";
import { gamutdb, unused } from "./usage.mjs";
import * as to from "./values.mjs";

const { choose } = to;
const ABORTED = new Error("aborted");
const UNSUPPORTED = new Error("unsupported");
const ERROR_TYPES = {
  condition_not_met: gamutdb.ConditionError,
  duplicate_value: gamutdb.DuplicateValueError,
  fenced: gamutdb.FencedError,
  lock_held: gamutdb.LockHeldError,
  changes_gone: gamutdb.ChangesGoneError,
  unavailable: gamutdb.UnavailableError,
};
const sessions = new Map();
const locks = new Map();
const RECORD = { name: "string", count: "integer", day: "date", at: "instant", id: "uuid" };
const { signal } = new AbortController();
const logger = { debug() {}, warn() {} };
let client, db, connection;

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
  sort_start: to.part,
  sort_end: to.part,
  where: to.filter,
  if_fields: to.filter,
  equal: (texts) => (texts.length === 1 ? indexBound(texts[0]) : texts.map(to.document)),
  fenced_by({ name, token }) {
    const held = locks.get(name)?.lock;
    return `${held?.token}` === token ? held : { name, token: BigInt(token) };
  },
};

function camelCase(name) {
  return name === "ttl" ? "ttlMs" : name.replace(/_(.)/g, (_, c) => c.toUpperCase());
}

function convert(call) {
  return Object.fromEntries(
    Object.entries(call).map(([name, each]) => [
      camelCase(name),
      name in CONVERSIONS ? CONVERSIONS[name](each) : each,
    ]),
  );
}

function indexBound(json) {
  return to.document(json.startsWith("[") ? json : choose(json, `[${json}]`));
}

function withBounds(options, conversion) {
  for (const name of ["start", "end"])
    if (name in options) options[name] = conversion(options[name]);
  return options;
}

function withSignal(options = {}) {
  return choose(options, { ...options, signal });
}

function buildChange(steps, initial) {
  return steps.reduce(
    (change, { op, field, amount, value, ...bounds }) =>
      change[op](field, to.document(amount ?? value ?? "null"), convert(bounds)),
    new gamutdb.Change(initial && to.document(initial)),
  );
}

/** Calls a function with another client of the same node. */
async function withClient(options, body) {
  const other = gamutdb.connect(connection.addresses, { ...connection.options, ...options });
  try {
    return await body(other);
  } finally {
    await other.close({ signal });
  }
}

function withSortableTimes(table, body) {
  return withClient({ sortableTimes: true }, (other) => body(other.table(table)));
}

function mapValues(object, conversion) {
  return Object.fromEntries(
    Object.entries(object).map(([name, each]) => [name, conversion(each, name)]),
  );
}

function typedPart(part) {
  return choose(to.typed, (each) => gamutdb.encodeKey(to.typed(each)))(part);
}

function recordOf(item) {
  return item ? mapValues(item.value, (each, name) => to.fromTyped(RECORD[name], each)) : null;
}

function writtenOf(result) {
  return typeof result === "string"
    ? result
    : { version: result.version, item: itemOf(result.item) };
}

function keyOf(owner) {
  const parts = (Array.isArray(owner.key) ? owner.key : [owner.key, ""]).map((part) =>
    Buffer.from(part),
  );
  assert.deepEqual(owner.keyBytes, parts);
  return parts.map((part) => part.toString("hex"));
}

function valueOf(owner) {
  if (owner === undefined) return null;
  return Buffer.isBuffer(owner.value)
    ? { bytes: owner.value.toString("hex") }
    : { json: to.json(owner.value) };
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

/** Checks a key that the caller has not specified, which must have text for valid UTF-8. */
function checkFoundKey({ key, keyBytes }) {
  const [partition, sort] = keyBytes.map((part) => (isUtf8(part) ? part.toString() : part));
  assert.deepEqual(key, sort.length > 0 ? [partition, sort] : partition);
}

function foundItemOf(item) {
  checkFoundKey(item);
  return itemOf(item);
}

function eventOf(event) {
  checkFoundKey(event);
  const { before, after, version, time, position } = event;
  return {
    key: keyOf(event),
    before: event.beforeOmitted ? "omitted" : valueOf(before),
    after: valueOf(after),
    version,
    time: +time,
    position,
  };
}

function partsOf(key) {
  const parts = key === undefined || Array.isArray(key) ? key : [key, ""];
  return parts?.map((part) => Buffer.from(part).toString("hex"));
}

function errorOf(error) {
  if (error === UNSUPPORTED) return { unsupported: true };
  if (error === ABORTED) return { error: "aborted" };
  if (error instanceof TypeError) return { error: "invalid_request", message: error.message };
  if (!(error instanceof (ERROR_TYPES[error.code] ?? gamutdb.RejectedError)))
    return { failure: error.stack };
  const { code, message, currentVersion = null, position, reason, table } = error;
  const { index, existingKey } = error;
  if (code === "duplicate_value") {
    assert(table && (error.key === undefined) === (existingKey === undefined));
    if (existingKey === undefined) return { error: "index_conflicts" };
  }
  return {
    error: code,
    message,
    current_version: currentVersion,
    position,
    cause: reason,
    table,
    key: partsOf(error.key),
    index,
    existing_key: partsOf(existingKey),
  };
}

function responses(results, conversion) {
  return results.map((each) => (each instanceof Error ? errorOf(each) : { ok: conversion(each) }));
}

async function collect(iterator, conversion, count) {
  const all = [];
  for await (const each of iterator) if (all.push(conversion(each)) === count) break;
  return all;
}

async function pagesOf(read, options) {
  const pages = [];
  do {
    const page = await read(withSignal(options));
    pages.push(page.items.map(foundItemOf));
    options.token = page.token;
  } while (options.token !== undefined);
  return pages;
}

function createIndex({ table, index, fields, ...options }) {
  return table.createIndex(index, fields, withSignal(options));
}

async function runSteps(tx, calls) {
  const reads = [];
  for (const call of calls.map(convert)) {
    const { op, table, index, key, keys, value, steps, initial, ...options } = call;
    const range = () => ({ ...withBounds(options, index ? indexBound : to.part), signal });
    if (op === "get") reads.push(valueOf(await tx.get(table, key, withSignal())));
    if (op === "get_many")
      reads.push((await tx.getMany(table, keys.map(to.key), withSignal())).map(valueOf));
    if (op === "scan") reads.push((await tx.scan(table, range())).map(foundItemOf));
    if (op === "query") reads.push((await tx.query(table, index, range())).map(foundItemOf));
    if (op === "delete_range") reads.push(await tx.deleteRange(table, range()));
    if (op === "put") tx.put(table, key, value, options);
    if (op === "delete") tx.delete(table, key, options);
    if (op === "change") tx.change(table, key, buildChange(steps, initial), options);
  }
  return reads;
}

/** Acquires a lock with one of the two methods. Returns it with a function that releases it. */
async function acquire(name, options) {
  if (choose(true, false)) {
    const lock = await db.lock(name, options);
    return { lock, release: () => lock.release(withSignal()) };
  }
  return await new Promise((resolve, reject) => {
    const hold = (lock) =>
      new Promise((end) => resolve({ lock, release: () => (end(), finished) }));
    const finished = db.withLock(name, hold, options);
    finished.catch(reject);
  });
}

// CONVERSIONS does not apply to the parameters of these calls.
const unconverted = {
  async list_tables({ prefix }) {
    const tables = await db.tables({ signal });
    return tables
      .filter(({ name }) => name.startsWith(prefix))
      .map(({ name, options }) => ({ name, ...options }));
  },
  async typed_put({ table, key, record }) {
    await withSortableTimes(table, (each) =>
      each.put(key.map(typedPart), mapValues(record, to.typed)),
    );
  },
  typed_get: async ({ table, key }) => recordOf(await db.table(table).get(key.map(typedPart))),
  typed_scan({ table, sort_type: type, where, ...bounds }) {
    const options = Object.fromEntries(
      Object.entries(bounds).map(([name, each]) => [camelCase(name), typedPart(each)]),
    );
    if (where) options.where = to.filter(where, to.typed);
    const wide = (name) => (name === "integer" ? "bigint" : name);
    const types = Array.isArray(type) ? type.map(wide) : wide(type);
    const sortKeyOf = (item) => to.fromTyped(type, gamutdb.decodeKey(item.keyBytes[1], types));
    return withSortableTimes(table, (each) => collect(each.scan(options), sortKeyOf));
  },
  typed_query: ({ table, index, ...bounds }) =>
    withSortableTimes(table, (each) =>
      collect(each.query(index, mapValues(bounds, to.typed)), recordOf),
    ),
};

const operations = {
  unused: () => [...unused],
  async connect({ http, credentials, token, timeoutMs, attemptTimeoutMs }) {
    await client?.close();
    for (const { lock } of locks.values()) assert(lock.signal.aborted && !lock.isHeld);
    locks.clear();
    const addresses = choose(http, [http, http], `${http}, ${http}`);
    connection = {
      addresses,
      options: { credentials, token, timeoutMs, attemptTimeoutMs, logger },
    };
    client = gamutdb.connect(addresses, connection.options);
  },
  open_session({ name, resume }) {
    const token = sessions.get(resume)?.sessionToken;
    sessions.set(name, db.session(token));
    if (resume) assert.equal(sessions.get(name).sessionToken, token);
  },
  async create_table({ table, options, existOk }) {
    assert.equal(
      (await db.createTable(table.name, withSignal({ ...options, existOk }))).name,
      table.name,
    );
  },
  alter_table: ({ table, options }) => db.alterTable(table.name, { ...options, signal }),
  drop_table: ({ table, ...options }) => db.dropTable(table.name, { ...options, signal }),
  create_index: createIndex,
  create_global_index: (call) => createIndex({ ...call, scope: "global" }),
  create_synchronous_index: (call) =>
    createIndex(call.unique ? call : { ...call, synchronous: true }),
  async await_index({ table, index }) {
    let state;
    await table.waitForIndex(index, { onProgress: (each) => (state = each.state), signal });
    assert.equal(state, "ready");
  },
  async index_duplicates({ table, index }) {
    const found = await table.indexDuplicates(index);
    assert.deepEqual(await table.indexDuplicates(index, { limit: 1, signal }), found.slice(0, 1));
    return found.map(({ values, keys }) => ({
      values: values.map((each) => to.json(each)),
      keys: keys.map(partsOf),
    }));
  },
  list_indexes: ({ table }) => table.indexes({ signal }),
  drop_index: ({ table, index, ...options }) => table.dropIndex(index, { ...options, signal }),
  get: async ({ table, key, ...options }) => itemOf(await table.get(key, withSignal(options))),
  put: async ({ table, key, value, ...options }) =>
    writtenOf(await table.put(key, value, withSignal(options))),
  delete: async ({ table, key, ...options }) =>
    writtenOf(await table.delete(key, withSignal(options))),
  async change({ table, key, steps, initial, ...options }) {
    const result = await table.change(key, buildChange(steps, initial), withSignal(options));
    const numbers = mapValues(result.numbers, (each) => to.json(each));
    const added = steps.filter(({ op }) => op === "add").map(({ field }) => field);
    const sums = added.map(
      (field) => numbers[Array.isArray(field) ? JSON.stringify(field) : field],
    );
    for (const field of added.filter(Array.isArray)) delete numbers[JSON.stringify(field)];
    const item = options.returning && itemOf(result.item);
    return {
      version: result.version,
      numbers,
      sums: added.some(Array.isArray) ? sums : undefined,
      item,
    };
  },
  increment: async ({ table, key, amount, ...options }) =>
    to.json(await table.increment(key, amount, withSignal(options))),
  get_many: async ({ table, keys, ...options }) =>
    responses(await table.getMany(keys.map(to.key), withSignal(options)), itemOf),
  async put_many({ table, items, ...options }) {
    const entries = items.map(({ key, value }) => [to.key(key), to.value(value)]);
    const iterable = choose(entries, new Map(entries), entries.values());
    return responses(await table.putMany(iterable, withSignal(options)), String);
  },
  async read_all({ items }) {
    const pairs = items.map(convert).map(({ table, key }) => [table, key]);
    return (await db.readAll(pairs, withSignal())).map(itemOf);
  },
  async read_numbers({ table, key, isExact }) {
    const type = isExact ? "exact" : "number";
    const { value } = await withClient({ integers: type, fractions: type }, (other) =>
      other.table(table.name).get(key),
    );
    for (const each of Object.values(value))
      assert.equal(each.constructor, isExact ? gamutdb.ExactNumber : Number);
    return to.json(value);
  },
  scan: ({ table, ...options }) =>
    collect(table.scan(withSignal(withBounds(options, to.part))), foundItemOf),
  scan_pages: ({ table, ...options }) =>
    pagesOf((each) => table.scanPage(each), withBounds(options, to.part)),
  count: ({ table, ...options }) => table.count(withSignal(withBounds(options, to.part))),
  delete_range: ({ table, ...options }) =>
    table.deleteRange(withSignal(withBounds(options, to.part))),
  query: ({ table, index, ...options }) =>
    collect(table.query(index, withSignal(withBounds(options, indexBound))), foundItemOf),
  query_pages: ({ table, index, ...options }) =>
    pagesOf((each) => table.queryPage(index, each), withBounds(options, indexBound)),
  query_count: ({ table, index, ...options }) =>
    table.queryCount(index, withSignal(withBounds(options, indexBound))),
  transaction: ({ steps, abort }) =>
    db.transaction(async (tx) => {
      const reads = await runSteps(tx, steps);
      if (abort) throw ABORTED;
      return reads;
    }, withSignal()),
  interrupted_transaction({ steps, put, abort }) {
    const { table, key, value } = convert(put);
    let runs = 0;
    return db.transaction(async (tx) => {
      const reads = await runSteps(tx, steps);
      if (++runs > 1) return reads;
      await withClient({}, (other) => other.table(table.name).put(key, value));
      if (abort) throw ABORTED;
      return reads;
    });
  },
  bypass_transaction: ({ table, key, isStrict }) =>
    withClient({ strictTransactions: isStrict }, (other) =>
      other.transaction(async () => itemOf(await other.table(table.name).get(key))),
    ),
  async consumer_run({ table, name, start, count }) {
    const [events, stop] = [[], new AbortController()];
    const handle = (event) => {
      assert(event.lock.isHeld);
      if (events.push(eventOf(event)) === count) stop.abort();
    };
    await db.consumer(name, { start, leaseMs: 20_000 }).run(table, handle, { signal: stop.signal });
    return events;
  },
  consumer_restart: ({ table, name, start }) => db.consumer(name).restart(table, start, { signal }),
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
    if (!(op in operations || op in unconverted)) throw UNSUPPORTED;
    const result = op in operations ? operations[op](convert(call)) : unconverted[op](call);
    response = { ok: (await result) ?? null };
  } catch (error) {
    response = errorOf(error);
  }
  console.log(JSON.stringify(response));
}
