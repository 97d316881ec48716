import { isUint8Array } from "node:util/types";
import { inParts, readInParts, settle } from "./batches.js";
import { checkBypass } from "./bypass.js";
import { iterate, sleep } from "./cancellation.js";
import { drop, type DropOptions, tablePath } from "./catalog.js";
import {
  GamutError,
  hasCode,
  IncompleteRangeDeleteError,
  isItemError,
  UnavailableError,
  UnknownOutcomeError,
} from "./errors.js";
import {
  type Duplicate,
  type Index,
  Indexes,
  type IndexOptions,
  indexPath,
  type IndexWaitOptions,
} from "./indexes.js";
import { EXACT, type JsonOptions, stringify } from "./json.js";
import {
  type Key,
  keyJson,
  type KeyJson,
  parseKey,
  splitKey,
  storedKey,
  type TypedKey,
} from "./keys.js";
import { isRelative } from "./position.js";
import {
  base64url,
  checkDeletedRange,
  type DeleteRangeOptions,
  filterText,
  INDEX_RANGE,
  indexQuery,
  type IndexRangeOptions,
  type PageOptions,
  type Query,
  type QueryOptions,
  type QueryPageOptions,
  RANGE,
  type RangeOptions,
  rangeQuery,
  READ,
  type ReadOptions,
  RESULT,
  resultQuery,
  type ScanOptions,
  target,
} from "./ranges.js";
import type { Response } from "./response.js";
import { type Cluster, json, type Request, type Session, SILENCE_MS } from "./retry.js";
import {
  type Bounds,
  BOUNDS,
  type CallOptions,
  type Change,
  type Changed,
  type ChangeEvent,
  changeJson,
  type ChangePage,
  checkKeys,
  checkOptions,
  conditionJson,
  CONDITIONS,
  type FieldPath,
  Item,
  type ItemJson,
  type Numeric,
  type Page,
  parseItem,
  parseTime,
  type Returned,
  type ReturningOptions,
  type Ttl,
  ttlText,
  valueJson,
  type WriteOptions,
} from "./values.js";

export interface FeedOptions {
  /** The zero-based number of the only partition to read. */
  partition?: number;
  signal?: AbortSignal;
}

type AnyWriteOptions = WriteOptions & Partial<ReturningOptions>;
type WrittenJson = Partial<Changed> & {
  version: string;
  number?: Numeric;
  sums?: { field: FieldPath; number: Numeric }[];
  item?: ItemJson | null;
};
type EventJson = KeyJson & { before?: ItemJson; beforeOmitted?: true; after?: ItemJson } & Record<
    "version" | "time" | "position",
    string
  >;

const PLAIN_KEY = /^[\w:@-][\w:@.-]*$/;
const JSON_TYPE = "application/json";
const WRITE_OPTIONS = [...CONDITIONS, "ttlMs", "context", "fencedBy", "returning", "signal"];
const PAGE_SIZE = 1_000;

function fence({ fencedBy }: WriteOptions): string | undefined {
  return fencedBy && `${fencedBy.name}:${fencedBy.token}`;
}

/**
 * A table whose values have the type T, which is not checked at run time. A write resolves if it
 * was applied, and otherwise rejects with a RejectedError or an UnknownOutcomeError.
 */
export class Table<T = unknown> {
  private readonly path: string;
  private readonly format: JsonOptions;

  /** @internal */
  constructor(
    readonly name: string,
    private readonly cluster: Cluster,
    private readonly session?: Session,
    /** Whether the handle reads for a transaction, which needs exact numbers. */
    private readonly isInTransaction = false,
  ) {
    this.format = isInTransaction ? { ...cluster.format, ...EXACT } : cluster.format;
    this.path = tablePath(name);
  }

  /** Returns an item, or undefined if it does not exist. */
  async get(key: TypedKey, options: ReadOptions = {}): Promise<Item<T> | undefined> {
    if (!this.isInTransaction) checkBypass(this.cluster, "Table.get");
    checkOptions(options, READ);
    const { level, signal } = options;
    const stored = storedKey(key);
    let response: Response;
    try {
      response = await this.cluster.read(this.request("GET", this.item(key, { level }), signal));
    } catch (error) {
      if (hasCode(error, "not_found")) return undefined;
      throw error;
    }
    if (response.status === 300) return parseItem(stored, json(response, this.format));
    const { headers, body } = response;
    const value = response.mediaType === JSON_TYPE ? json<T>(response, this.format) : (body as T);
    const version = headers.etag?.slice(headers.etag.indexOf('"') + 1, -1) ?? "";
    const sibling = { value, version, expires: parseTime(headers["gamut-expires"]) };
    return new Item(stored, [sibling], headers["gamut-context"]);
  }

  /** Stores a value, and returns the old or new item. */
  put(key: TypedKey, value: T, options: ReturningOptions): Promise<Returned<T>>;
  /** Stores a Uint8Array unchanged and any other value as JSON. Returns the new version. */
  put(key: TypedKey, value: T, options?: WriteOptions): Promise<string>;
  async put(key: TypedKey, value: T, options: AnyWriteOptions = {}): Promise<string | Returned<T>> {
    checkBypass(this.cluster, "Table.put");
    const body = isUint8Array(value) ? Buffer.from(value) : stringify(value, this.format);
    const written = await this.write("PUT", key, options, body);
    return options.returning ? returned(key, written) : written.version;
  }

  /** Deletes an item if it exists, and returns the old item. */
  delete(key: TypedKey, options: ReturningOptions): Promise<Returned<T>>;
  /** Deletes an item if it exists. Returns the version of the deletion. */
  delete(key: TypedKey, options?: WriteOptions): Promise<string>;
  async delete(key: TypedKey, options: AnyWriteOptions = {}): Promise<string | Returned<T>> {
    checkBypass(this.cluster, "Table.delete");
    const written = await this.write("DELETE", key, options);
    return options.returning ? returned(key, written) : written.version;
  }

  /** Updates fields of a document atomically, and returns the old or new item. */
  change(key: TypedKey, change: Change, options: ReturningOptions): Promise<Returned<T>>;
  /** Updates fields of a document atomically. */
  change(key: TypedKey, change: Change, options?: WriteOptions): Promise<Changed>;
  async change(key: TypedKey, change: Change, options: AnyWriteOptions = {}): Promise<Changed> {
    checkBypass(this.cluster, "Table.change");
    const body = stringify(changeJson(change, options.ttlMs), this.format);
    const written = await this.write("PATCH", key, options, body);
    return options.returning ? returned(key, written) : changed(written);
  }

  /** Adds to a number or counter. Returns the result if the table's strategy knows it. */
  async increment(
    key: TypedKey,
    amount: Numeric = 1,
    options: Bounds & CallOptions & { ttlMs?: Ttl } = {},
  ): Promise<Numeric | undefined> {
    checkBypass(this.cluster, "Table.increment");
    checkOptions(options, [...BOUNDS, "ttlMs", "signal"]);
    const { ttlMs, signal, ...bounds } = options;
    const body = stringify({ add: amount, ...bounds, ttl: ttlText(ttlMs) });
    return (await this.write("PATCH", key, { signal }, body)).number;
  }

  /** Reads any number of keys, not at one point in time. Each has a result, or an error. */
  async getMany(
    keys: readonly TypedKey[],
    options: ReadOptions = {},
  ): Promise<(Item<T> | undefined | GamutError)[]> {
    if (!this.isInTransaction) checkBypass(this.cluster, "Table.getMany");
    checkOptions(options, READ);
    checkKeys(keys);
    const { level, signal } = options;
    const stored = keys.map(storedKey);
    const texts = stored.map((key) => JSON.stringify(keyJson(key)));
    const path = target(`${this.path}/batch/get`, { level });
    this.cluster.checkOpen();
    const results = await readInParts(texts, (part) => {
      const request = this.request("POST", path, signal, `{"keys":[${part.join()}]}`);
      return settle(request, part.length, this.format, () => this.cluster.read(request));
    });
    signal?.throwIfAborted();
    return results.map((each, i) => {
      if (each instanceof GamutError) return each;
      return each.found ? parseItem<T>(stored[i] as Key, each) : undefined;
    });
  }

  /** Writes any number of items, not atomically. Check each result: it is a version or an error. */
  async putMany(
    entries: Iterable<readonly [TypedKey, T]>,
    options: Omit<WriteOptions, "context" | "ifVersion" | "ifFields"> = {},
  ): Promise<(string | GamutError)[]> {
    checkBypass(this.cluster, "Table.putMany");
    checkOptions(options, ["ifAbsent", "ifPresent", "ttlMs", "fencedBy", "signal"]);
    const shared = {
      ...conditionJson(options),
      ttl: ttlText(options.ttlMs),
      fencedBy: fence(options),
    };
    const keys: TypedKey[] = [];
    const texts = [...entries].map((entry) => {
      if (typeof entry === "string") throw new TypeError("putMany takes [key, value] pairs");
      const [key, value] = entry;
      keys.push(key);
      return stringify({ ...keyJson(key), ...valueJson(value), ...shared }, this.format);
    });
    const path = `${this.path}/batch/put`;
    this.cluster.checkOpen();
    const results = await inParts(texts, (part) => {
      const request = this.request("POST", path, options.signal, `{"items":[${part.join()}]}`);
      return settle(request, part.length, {}, () => this.cluster.write(request, part.length));
    });
    return results.map((each, i) => {
      if (isItemError(each)) return each.about(this.name, keys[i] as TypedKey);
      return each instanceof GamutError ? each : (each.version ?? "");
    });
  }

  /** Iterates over the matching items, fetching them page by page. */
  scan(options: ScanOptions = {}): AsyncGenerator<Item<T>> {
    if (!this.isInTransaction) checkBypass(this.cluster, "Table.scan");
    return this.items(`${this.path}/items`, options, () => {
      checkOptions(options, [...RANGE, ...RESULT, ...READ]);
      return { ...rangeQuery(options, this.format), ...resultQuery(options) };
    });
  }

  async scanPage(options: PageOptions = {}): Promise<Page<T>> {
    checkBypass(this.cluster, "Table.scanPage");
    checkOptions(options, [...RANGE, ...RESULT, ...READ, "token"]);
    const { limit, token, signal } = options;
    const query = { ...rangeQuery(options, this.format), ...resultQuery(options), limit, token };
    return await this.page(`${this.path}/items`, query, signal);
  }

  /** Counts the matching items on the nodes, page by page. */
  async count(options: RangeOptions & ReadOptions = {}): Promise<number> {
    checkBypass(this.cluster, "Table.count");
    checkOptions(options, [...RANGE, ...READ]);
    return await this.sum(`${this.path}/items`, rangeQuery(options, this.format), options);
  }

  /** Iterates over the items that an index finds. */
  query(index: string, options: QueryOptions): AsyncGenerator<Item<T>> {
    if (!this.isInTransaction) checkBypass(this.cluster, "Table.query");
    checkOptions(options, [...INDEX_RANGE, ...RESULT, ...READ]);
    const query = { ...indexQuery(options, this.format), ...resultQuery(options) };
    return this.items(`${this.index(index)}/items`, options, () => query);
  }

  async queryPage(index: string, options: QueryPageOptions): Promise<Page<T>> {
    checkBypass(this.cluster, "Table.queryPage");
    checkOptions(options, [...INDEX_RANGE, ...RESULT, ...READ, "token"]);
    const { limit, token, signal } = options;
    const query = { ...indexQuery(options, this.format), ...resultQuery(options), limit, token };
    return await this.page(`${this.index(index)}/items`, query, signal);
  }

  /** Counts the items that `query` would return. */
  async queryCount(index: string, options: IndexRangeOptions & ReadOptions): Promise<number> {
    checkBypass(this.cluster, "Table.queryCount");
    checkOptions(options, [...INDEX_RANGE, ...READ]);
    return await this.sum(`${this.index(index)}/items`, indexQuery(options, this.format), options);
  }

  /**
   * Deletes the matching items page by page, not atomically, and returns their number. Rejects with
   * an IncompleteRangeDeleteError if it fails after it may have deleted some.
   */
  async deleteRange(options: DeleteRangeOptions): Promise<number> {
    checkBypass(this.cluster, "Table.deleteRange");
    checkOptions(options, [...RANGE, "all", "token", "signal"]);
    checkDeletedRange(options);
    const all = options.all === true ? true : undefined;
    const query = { ...rangeQuery(options, this.format), all };
    let [deleted, token] = [0, options.token];
    try {
      do {
        const path = target(`${this.path}/delete-range`, { ...query, token });
        const request = this.request("POST", path, options.signal);
        // A retry is not deduplicated, so it would not count what a lost attempt has deleted.
        const once = { isWrite: true, isOnce: true, attemptTimeoutMs: this.cluster.timeoutMs };
        const page = json<{ deleted: number; token: string | null }>(
          await this.cluster.read({ ...request, ...once }),
        );
        [deleted, token] = [deleted + page.deleted, page.token ?? undefined];
      } while (token !== undefined);
      return deleted;
    } catch (error) {
      const details = error instanceof UnknownOutcomeError ? error.details : undefined;
      if (!details && deleted === 0) throw error;
      deleted += details?.deleted ?? 0;
      throw new IncompleteRangeDeleteError(deleted, details?.token ?? token, error);
    }
  }

  /**
   * Creates an index on dotted paths. Unless it is synchronous or unique, it is built in the
   * background, and queries wait until it is complete.
   */
  async createIndex(
    name: string,
    fields: readonly string[],
    options: IndexOptions = {},
  ): Promise<void> {
    checkOptions(options, ["scope", "synchronous", "unique", "existOk", "wait", "signal"]);
    await new Indexes(this.cluster, this.name, options.signal).create(
      name,
      fields as string[],
      options,
    );
  }

  /**
   * Waits, without a time limit, until a synchronous index is ready. Rejects with a
   * DuplicateValueError if existing documents conflict. The index remains, and becomes ready once
   * those in `indexDuplicates` are repaired.
   */
  async waitForIndex(name: string, options: IndexWaitOptions = {}): Promise<void> {
    checkOptions(options, ["onProgress", "signal"]);
    await new Indexes(this.cluster, this.name, options.signal).waitFor(name, options.onProgress);
  }

  /** Returns the conflicts that prevent an index from becoming ready, or the first `limit`. */
  async indexDuplicates(
    name: string,
    options: CallOptions & { limit?: number } = {},
  ): Promise<Duplicate[]> {
    checkOptions(options, ["limit", "signal"]);
    return await new Indexes(this.cluster, this.name, options.signal).duplicates(
      name,
      options.limit,
    );
  }

  async indexes(options: CallOptions = {}): Promise<Index[]> {
    checkOptions(options, ["signal"]);
    return await new Indexes(this.cluster, this.name, options.signal).list();
  }

  async dropIndex(name: string, options: DropOptions = {}): Promise<void> {
    checkOptions(options, ["missingOk", "signal"]);
    await drop(this.cluster, this.index(name), "no_such_index", options);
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
    const query = { from: start, waitMillis, partition, allowOmittedBefore: "true" };
    const path = target(`${this.path}/changes`, query);
    const waitUntil = performance.now() + waitMillis;
    const response = await this.cluster.send({
      method: "GET",
      path,
      headers: {},
      waitUntil,
      signal,
    });
    const page = json<{ changes: EventJson[]; position: string }>(response, this.format);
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
        if (!(error instanceof UnavailableError) || isRelative(position)) throw error;
        const message = `cannot read the change feed of ${this.name}, retrying: ${error.message}`;
        this.cluster.log.warn(message);
        await sleep(500, signal);
        return { items: [], token: position };
      }
    };
    return iterate(this.cluster, read, options.signal);
  }

  private request(
    method: string,
    path: string,
    signal?: AbortSignal,
    body?: string | Uint8Array,
  ): Request {
    return { method, path, body, headers: {}, session: this.session, signal };
  }

  private index(name: string): string {
    return indexPath(this.name, name);
  }

  private item(key: TypedKey, query: Query): string {
    if (typeof key === "string" && PLAIN_KEY.test(key))
      return target(`${this.path}/items/${key}`, query);
    const [partition, sort] = splitKey(key);
    if (partition.length === 0) throw new TypeError("a partition key must not be empty");
    const path = `${this.path}/items/${base64url(partition)}`;
    return target(path, { ...query, encoding: "base64url", sort: base64url(sort) });
  }

  private async write(
    method: string,
    key: TypedKey,
    options: AnyWriteOptions,
    body?: string | Uint8Array,
  ): Promise<WrittenJson> {
    checkOptions(options, WRITE_OPTIONS);
    const path = this.item(key, {
      ttl: method === "PATCH" ? undefined : ttlText(options.ttlMs),
      "fenced-by": fence(options),
      "if-fields": filterText(options.ifFields, this.format),
      returning: options.returning,
    });
    const request = this.request(method, path, options.signal, body);
    const { headers } = request;
    if (body !== undefined)
      headers["content-type"] = typeof body === "string" ? JSON_TYPE : "application/octet-stream";
    if (options.ifAbsent) headers["if-none-match"] = "*";
    if (options.ifPresent) headers["if-match"] = "*";
    if (options.ifVersion) headers["if-match"] = `"${options.ifVersion}"`;
    if (options.context) headers["gamut-context"] = options.context;
    try {
      return json(await this.cluster.write(request), this.format);
    } catch (error) {
      throw isItemError(error) ? error.about(this.name, key) : error;
    }
  }

  private items(
    path: string,
    options: ScanOptions | QueryOptions,
    query: () => Query,
  ): AsyncGenerator<Item<T>> {
    let left = options.limit ?? Infinity;
    const read = async (token: string | undefined, signal: AbortSignal) => {
      const page = await this.page(
        path,
        { ...query(), limit: Math.min(left, PAGE_SIZE), token },
        signal,
      );
      left -= page.items.length;
      return left > 0 ? page : { items: page.items };
    };
    return iterate(this.cluster, read, options.signal);
  }

  private async sum(path: string, query: Query, { level, signal }: ReadOptions): Promise<number> {
    let [total, token]: [number, string?] = [0];
    do {
      const url = target(path, { ...query, count: true, level, token });
      const page = json<{ count: number; token: string | null }>(
        await this.cluster.read(this.request("GET", url, signal)),
      );
      [total, token] = [total + page.count, page.token ?? undefined];
    } while (token !== undefined);
    return total;
  }

  private async page(path: string, query: Query, signal?: AbortSignal): Promise<Page<T>> {
    const response = await this.cluster.read(this.request("GET", target(path, query), signal));
    const page = json<{ items: ItemJson[]; token: string | null }>(response, this.format);
    return {
      items: page.items.map((each) => parseItem(parseKey(each), each)),
      token: page.token ?? undefined,
    };
  }
}

function changed({ version, numbers = {}, sums = [] }: WrittenJson): Changed {
  for (const { field, number } of sums) {
    if (typeof field !== "string") numbers[stringify(field)] = number;
  }
  return { version, numbers };
}

function returned<T>(key: TypedKey, written: WrittenJson): Returned<T> {
  const item = written.item ? parseItem<T>(storedKey(key), written.item) : undefined;
  return { ...changed(written), item };
}

function parseChange<T>(change: EventJson): ChangeEvent<T> {
  const key = parseKey(change);
  const event = {
    key,
    before: change.before && parseItem(key, change.before),
    ...(change.beforeOmitted && { beforeOmitted: true }),
    after: change.after && parseItem(key, change.after),
    version: change.version,
    time: new Date(change.time),
    position: change.position,
  };
  // As in Item, the property is not enumerable, so a serialized event has its key once.
  return Object.defineProperty(event, "keyBytes", { get: () => splitKey(key) }) as ChangeEvent<T>;
}
