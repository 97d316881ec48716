import { isUint8Array } from "node:util/types";
import { iterate, sleep } from "./cancellation.js";
import {
  afterLostAttempt,
  type ErrorDetails,
  fromJson,
  GamutError,
  hasCode,
  isRetryable,
  UnavailableError,
  UnknownOutcomeError,
} from "./errors.js";
import { stringify } from "./json.js";
import type { Response } from "./response.js";
import { type Cluster, json, type Request, type Session, SILENCE_MS } from "./retry.js";
import {
  type Bounds,
  BOUNDS,
  type Change,
  type Changed,
  type ChangeEvent,
  changeJson,
  type ChangePage,
  checkOptions,
  conditionJson,
  CONDITIONS,
  Item,
  type ItemJson,
  type Key,
  keyJson,
  type KeyJson,
  type KeyPart,
  type Numeric,
  type Page,
  parseItem,
  parseKey,
  parseTime,
  splitKey,
  toBuffer,
  ttlText,
  valueJson,
  type WriteOptions,
} from "./values.js";

export interface ReadOptions {
  /** A consistency level, such as "linearizable" or "eventual". */
  level?: string;
}

export interface ScanOptions extends ReadOptions {
  prefix?: KeyPart;
  /** The first partition key, in a range-partitioned table. */
  start?: KeyPart;
  /** The partition key before which the scan ends, in a range-partitioned table. */
  end?: KeyPart;
  /** Selects the items of one partition key. */
  within?: KeyPart;
  sortPrefix?: KeyPart;
}

export interface PageOptions extends ScanOptions {
  limit?: number;
  token?: string;
}

/** Values of the indexed fields: strings, numbers or booleans. */
export interface QueryOptions {
  /** The value of the first field, or an array with the values of the leading fields. */
  equal?: unknown;
  /** The inclusive lower bound of the next field. */
  start?: unknown;
  /** The exclusive upper bound of the next field. */
  end?: unknown;
}

export interface FeedOptions {
  /** The zero-based number of the only partition to read. */
  partition?: number;
  signal?: AbortSignal;
}

type Query = Record<string, string | number | undefined>;
type ResultJson = ErrorDetails & ItemJson & { found?: boolean };
type WrittenJson = Changed & { number?: Numeric };
type ChangeJson = KeyJson & { before?: ItemJson; after?: ItemJson } & Record<
    "version" | "time" | "position",
    string
  >;

const PLAIN_KEY = /^[\w:@-][\w:@.-]*$/;
const JSON_TYPE = "application/json";
const WRITE_OPTIONS = [...CONDITIONS, "ttlMs", "context", "fencedBy"];
const SCAN_OPTIONS = ["prefix", "start", "end", "within", "sortPrefix", "level"];

function target(path: string, query: Query): string {
  let separator = "?";
  for (const name in query) {
    const value = query[name];
    if (value === undefined) continue;
    path += `${separator}${name}=${encodeURIComponent(value)}`;
    separator = "&";
  }
  return path;
}

function base64url(part: KeyPart | undefined): string | undefined {
  return part === undefined ? undefined : toBuffer(part).toString("base64url");
}

function indexBound(name: string, given: unknown): string | undefined {
  if (given === undefined) return undefined;
  const bound = stringify(Array.isArray(given) && given.length === 1 ? given[0] : given);
  if (!/^(null|[[{])/.test(bound)) return bound;
  throw new TypeError(
    `${name} must be one string, number or boolean, not ${bound};` +
      " specify the fields before the range with equal",
  );
}

function fence({ fencedBy }: WriteOptions): string | undefined {
  return fencedBy && `${fencedBy.name}:${fencedBy.token}`;
}

/**
 * A table whose values have the type T, which is not checked at run time. A write resolves if it
 * was applied, and otherwise rejects with a RejectedError or an UnknownOutcomeError.
 */
export class Table<T = unknown> {
  private readonly path: string;

  /** @internal */
  constructor(
    readonly name: string,
    private readonly cluster: Cluster,
    private readonly session?: Session,
  ) {
    this.path = `/v1/tables/${encodeURIComponent(name)}`;
  }

  /** Returns an item, or undefined if it does not exist. */
  async get(key: Key, options: ReadOptions = {}): Promise<Item<T> | undefined> {
    checkOptions(options, ["level"]);
    const { level } = options;
    let response: Response;
    try {
      response = await this.cluster.read(this.request("GET", this.item(key, { level })));
    } catch (error) {
      if (hasCode(error, "not_found")) return undefined;
      throw error;
    }
    if (response.status === 300) return parseItem(key, json(response));
    const { headers, body } = response;
    const value = response.mediaType === JSON_TYPE ? json<T>(response) : (body as T);
    const version = headers.etag?.slice(headers.etag.indexOf('"') + 1, -1) ?? "";
    const sibling = { value, version, expires: parseTime(headers["gamut-expires"]) };
    return new Item(key, [sibling], headers["gamut-context"]);
  }

  /** Stores a Uint8Array unchanged and any other value as JSON. Returns the new version. */
  async put(key: Key, value: T, options: WriteOptions = {}): Promise<string> {
    const body = isUint8Array(value) ? Buffer.from(value) : stringify(value);
    return (await this.write("PUT", key, options, body)).version;
  }

  /** Deletes an item if it exists. Returns the version of the deletion. */
  async delete(key: Key, options: WriteOptions = {}): Promise<string> {
    return (await this.write("DELETE", key, options)).version;
  }

  /** Updates fields of a document atomically. */
  async change(key: Key, change: Change, options: WriteOptions = {}): Promise<Changed> {
    const body = stringify(changeJson(change, options.ttlMs));
    const { version, numbers = {} } = await this.write("PATCH", key, options, body);
    return { version, numbers };
  }

  /** Adds to a number or counter. Returns the result if the table's strategy knows it. */
  async increment(
    key: Key,
    amount: Numeric = 1,
    bounds: Bounds = {},
  ): Promise<Numeric | undefined> {
    checkOptions(bounds, BOUNDS);
    return (await this.write("PATCH", key, {}, stringify({ add: amount, ...bounds }))).number;
  }

  /** Reads a batch. Each key has its own result, which can be an error. */
  async getMany(
    keys: readonly Key[],
    options: ReadOptions = {},
  ): Promise<(Item<T> | undefined | GamutError)[]> {
    checkOptions(options, ["level"]);
    const { level } = options;
    if (typeof keys === "string" || isUint8Array(keys)) {
      throw new TypeError("getMany takes an array of keys; use get for a single key");
    }
    keys = keys.slice(); // The application may reuse its array during the call.
    const body = stringify({ keys: keys.map(keyJson) });
    const request = this.request("POST", target(`${this.path}/batch/get`, { level }), body);
    this.cluster.checkOpen();
    const results = await batch(request, keys.length, () => this.cluster.read(request));
    return results.map((each, i) =>
      each instanceof GamutError
        ? each
        : each.found
          ? parseItem<T>(keys[i] as Key, each)
          : undefined,
    );
  }

  /** Writes a batch, not atomically. Check each result: it is a version or an error. */
  async putMany(
    entries: Iterable<readonly [Key, T]>,
    options: Omit<WriteOptions, "context" | "ifVersion"> = {},
  ): Promise<(string | GamutError)[]> {
    checkOptions(options, ["ifAbsent", "ifPresent", "ttlMs", "fencedBy"]);
    const shared = {
      ...conditionJson(options),
      ttl: ttlText(options.ttlMs),
      fencedBy: fence(options),
    };
    const items = [...entries].map((entry) => {
      if (typeof entry === "string") throw new TypeError("putMany takes [key, value] pairs");
      const [key, value] = entry;
      return { ...keyJson(key), ...valueJson(value), ...shared };
    });
    const request = this.request("POST", `${this.path}/batch/put`, stringify({ items }));
    this.cluster.checkOpen();
    const results = await batch(request, items.length, () =>
      this.cluster.write(request, items.length),
    );
    return results.map((each) => (each instanceof GamutError ? each : (each.version ?? "")));
  }

  /** Iterates over all matching items, fetching them page by page. */
  scan(options: ScanOptions = {}): AsyncGenerator<Item<T>> {
    return iterate(this.cluster, (token, signal) => {
      checkOptions(options, SCAN_OPTIONS);
      return this.readScan({ ...options, limit: 1000, token }, signal);
    });
  }

  async scanPage(options: PageOptions = {}): Promise<Page<T>> {
    checkOptions(options, [...SCAN_OPTIONS, "limit", "token"]);
    return await this.readScan(options);
  }

  private async readScan(options: PageOptions, signal?: AbortSignal): Promise<Page<T>> {
    if (options.sortPrefix !== undefined && options.within === undefined) {
      throw new TypeError("sortPrefix applies to one partition key; specify it with within");
    }
    if (options.end?.length === 0) {
      throw new TypeError("end must not be empty; omit it to scan to the last key");
    }
    const { level, limit, token } = options;
    return await this.page(`${this.path}/items`, signal, {
      prefix: base64url(options.prefix),
      from: base64url(options.start),
      to: base64url(options.end),
      within: base64url(options.within),
      sort: base64url(options.sortPrefix),
      encoding: "base64url",
      level,
      limit,
      token,
    });
  }

  /** Iterates over the items that an index finds. */
  query(index: string, options: QueryOptions): AsyncGenerator<Item<T>> {
    checkOptions(options, ["equal", "start", "end"]);
    const equal = options.equal === undefined ? undefined : stringify([options.equal].flat());
    const [from, to] = [indexBound("start", options.start), indexBound("end", options.end)];
    if ((equal ?? from ?? to) === undefined) throw new TypeError("specify equal, start or end");
    const path = `${this.path}/indexes/${encodeURIComponent(index)}/items`;
    return iterate(this.cluster, (token, signal) =>
      this.page(path, signal, { equal, from, to, limit: 1000, token }),
    );
  }

  /** Returns the changes after "start", "now" or a position, waiting up to `waitMs` for one. */
  async readChanges(
    start: string,
    options: FeedOptions & { waitMs?: number } = {},
  ): Promise<ChangePage<T>> {
    checkOptions(options, ["waitMs", "partition", "signal"]);
    const { waitMs = 0 } = options;
    if (!start) throw new TypeError('specify "start", "now" or a position');
    // A retry from "now" would skip the changes that were made during the lost attempt.
    let left = start === "now" ? 0 : Math.ceil(Math.min(waitMs, 60_000));
    for (; left > SILENCE_MS; left -= SILENCE_MS) {
      const page = await this.pollChanges(start, SILENCE_MS, options);
      if (page.changes.length > 0) return page;
      start = page.position;
    }
    return await this.pollChanges(start, left, options);
  }

  private async pollChanges(
    start: string,
    waitMillis: number,
    { partition, signal }: FeedOptions,
  ): Promise<ChangePage<T>> {
    const path = target(`${this.path}/changes`, { from: start, waitMillis, partition });
    const waitUntil = performance.now() + waitMillis;
    const response = await this.cluster.send({
      method: "GET",
      path,
      headers: {},
      waitUntil,
      signal,
    });
    const page = json<{ changes: ChangeJson[]; position: string }>(response);
    return { changes: page.changes.map(parseChange<T>), position: page.position };
  }

  /**
   * Follows the change feed until the signal aborts it. Once it has a position, it waits through
   * outages. "now" is the time at which the iteration begins.
   */
  changes(start: string, options: FeedOptions = {}): AsyncGenerator<ChangeEvent<T>> {
    const read = async (position = start, signal: AbortSignal) => {
      try {
        const page = await this.readChanges(position, { ...options, waitMs: SILENCE_MS, signal });
        return { items: page.changes, token: page.position };
      } catch (error) {
        if (!(error instanceof UnavailableError) || ["start", "now"].includes(position))
          throw error;
        const message = `cannot read the change feed of ${this.name}, retrying: ${error.message}`;
        process.emitWarning(message, "GamutWarning");
        await sleep(500, signal);
        return { items: [], token: position };
      }
    };
    return iterate(this.cluster, read, options.signal);
  }

  private request(method: string, path: string, body?: string | Uint8Array): Request {
    return { method, path, body, headers: {}, session: this.session };
  }

  private item(key: Key, query: Query): string {
    if (typeof key === "string" && PLAIN_KEY.test(key))
      return target(`${this.path}/items/${key}`, query);
    const [partition, sort] = splitKey(key);
    if (partition.length === 0) throw new TypeError("a partition key must not be empty");
    const path = `${this.path}/items/${base64url(partition)}`;
    return target(path, { ...query, encoding: "base64url", sort: base64url(sort) });
  }

  private async write(
    method: string,
    key: Key,
    options: WriteOptions,
    body?: string | Uint8Array,
  ): Promise<WrittenJson> {
    checkOptions(options, WRITE_OPTIONS);
    const ttl = method === "PATCH" ? undefined : ttlText(options.ttlMs);
    const request = this.request(
      method,
      this.item(key, { ttl, "fenced-by": fence(options) }),
      body,
    );
    const { headers } = request;
    if (body !== undefined)
      headers["content-type"] = typeof body === "string" ? JSON_TYPE : "application/octet-stream";
    if (options.ifAbsent) headers["if-none-match"] = "*";
    if (options.ifPresent) headers["if-match"] = "*";
    if (options.ifVersion) headers["if-match"] = `"${options.ifVersion}"`;
    if (options.context) headers["gamut-context"] = options.context;
    return json(await this.cluster.write(request));
  }

  private async page(
    path: string,
    signal: AbortSignal | undefined,
    query: Query,
  ): Promise<Page<T>> {
    const response = await this.cluster.read({
      ...this.request("GET", target(path, query)),
      signal,
    });
    const page = json<{ items: ItemJson[]; token: string | null }>(response);
    return {
      items: page.items.map((each) => parseItem(parseKey(each), each)),
      token: page.token ?? undefined,
    };
  }
}

/** Repeats a batch until each item has a conclusive result, and keeps the first of them. */
async function batch(
  request: Request,
  count: number,
  send: () => Promise<Response>,
): Promise<(ResultJson | GamutError)[]> {
  const settled = new Map<number, ResultJson | GamutError>();
  request.check = (response, isLost) => {
    let again: GamutError | undefined;
    json<{ results: ResultJson[] }>(response).results.forEach((result, i) => {
      if (settled.has(i)) return;
      const error = result.outcome === "done" ? undefined : fromJson(result);
      if (error === undefined) settled.set(i, result);
      else if (!isRetryable(error)) settled.set(i, isLost ? afterLostAttempt(error) : error);
      else if (!(again instanceof UnknownOutcomeError)) again = error;
    });
    return again;
  };
  let failure: GamutError | undefined;
  try {
    if (count > 0) await send();
  } catch (error) {
    if (settled.size === 0 || !(error instanceof GamutError)) throw error;
    failure = error;
  }
  return Array.from({ length: count }, (_, i) => settled.get(i) ?? (failure as GamutError));
}

function parseChange<T>(change: ChangeJson): ChangeEvent<T> {
  const key = parseKey(change);
  const event = {
    key,
    before: change.before && parseItem(key, change.before),
    after: change.after && parseItem(key, change.after),
    version: change.version,
    time: new Date(change.time),
    position: change.position,
  };
  // As in Item, the property is not enumerable, so a serialized event has its key once.
  return Object.defineProperty(event, "keyBytes", { get: () => splitKey(key) }) as ChangeEvent<T>;
}
