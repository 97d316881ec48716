import { inspect } from "node:util";
import { abortable } from "./cancellation.js";
import { applyChange } from "./editor.js";
import {
  ConditionError,
  type FailureReason,
  GamutError,
  hasCode,
  isItemError,
  RejectedError,
  UnavailableError,
} from "./errors.js";
import { filterJson } from "./filter.js";
import { Indexes } from "./indexes.js";
import { EXACT, parse, stringify } from "./json.js";
import { type Key, keyJson, scannedKey, storedKey, type TypedKey } from "./keys.js";
import { keyBounds, RangeRead, type RangeReadOptions } from "./range-read.js";
import {
  checkDeletedRange,
  INDEX_RANGE,
  type IndexRangeOptions,
  RANGE,
  type RangeOptions,
  RESULT,
  type ResultOptions,
} from "./ranges.js";
import type { Cluster, Session } from "./retry.js";
import { Table } from "./table.js";
import {
  type CallOptions,
  type Change,
  type ChangeJson,
  changeJson,
  checkKeys,
  checkOptions,
  type Condition,
  conditionJson,
  CONDITIONS,
  type Item,
  type ItemJson,
  parseItem,
  type Ttl,
  ttlText,
  valueJson,
} from "./values.js";

const PATH = "/v1/transactions";
const KEY_COUNT_MAX = 500;

/** A buffered write. Its numbers are ExactNumbers, so that a change on the client rounds none. */
type Action = ItemJson & { ttl?: string; delete?: boolean; change?: ChangeJson };

/** What a transaction has done with one key. */
interface Slot {
  table: string;
  key: Key;
  /** The key as the application first specified it, for errors. */
  givenKey?: TypedKey;
  /** A read of the whole item. A scan or query with `select` records only the version. */
  read?: Promise<Item<unknown> | undefined>;
  /** The version that was read; null if the item did not exist. */
  version?: string | null;
  action?: Action;
  /** The condition of the first write. */
  condition: Omit<Condition, "ifFields"> & { ifFields?: object };
  /** A change that a later put or delete has replaced. It must still be possible. */
  replaced?: ChangeJson;
}

/**
 * One run of a transaction. Its writes take effect at the commit, and its reads see them.
 *
 * A condition of the first write to a key refers to the item as it was before the transaction. A
 * later write can have only `ifAbsent` or `ifPresent`, which refer to the earlier write.
 */
export class Transaction {
  private readonly slots = new Map<string, Slot>();
  /** The failed conditions that this client has detected itself. */
  private readonly failures = new Set<unknown>();
  private readonly ranges: { read: RangeRead; results: Slot[] }[] = [];
  /** Whether two reads of a key have returned different versions. */
  private isOutdated = false;
  private pendingDeletes = 0;
  private isFinished = false;

  /** @internal */
  constructor(
    private readonly cluster: Cluster,
    private readonly session?: Session,
    private readonly signal?: AbortSignal,
  ) {}

  /** Reads an item. The transaction commits only if the item is still unchanged. */
  get<T>(table: Table<T>, key: TypedKey, options: CallOptions = {}): Promise<Item<T> | undefined> {
    return start(options, [], () => this.lookUp(this.slot(table.name, key), key));
  }

  /** Reads several items in one batch, as `get` does. Rejects if any of the reads fails. */
  getMany<T>(
    table: Table<T>,
    keys: readonly TypedKey[],
    options: CallOptions = {},
  ): Promise<(Item<T> | undefined)[]> {
    return start(options, [], () => {
      checkKeys(keys);
      const slots = keys.map((key) => this.slot(table.name, key));
      const unread = [...new Set(slots)].filter((slot) => !slot.read && dependsOnItem(slot.action));
      if (unread.length > 0) this.readBatch(table.name, unread);
      return Promise.all(slots.map((slot, i) => this.lookUp<T>(slot, keys[i] as TypedKey)));
    });
  }

  /**
   * Returns the matching items, or the first `limit`. The transaction commits only if the scan would
   * still return exactly these.
   *
   * The results count toward the transaction's 500 keys. Rejects with a RejectedError if there are
   * more, or if an earlier write of the transaction could change them.
   */
  scan<T>(
    table: Table<T>,
    options: RangeOptions & ResultOptions & CallOptions = {},
  ): Promise<Item<T>[]> {
    return start(options, [...RANGE, ...RESULT], () =>
      this.readRange(table.name, undefined, options),
    );
  }

  /**
   * Queries a local or synchronous index, with the guarantees and limits of `scan`. After a query of
   * an asynchronous global index, the transaction is rejected.
   */
  query<T>(
    table: Table<T>,
    index: string,
    options: IndexRangeOptions & ResultOptions & CallOptions,
  ): Promise<Item<T>[]> {
    return start(options, [...INDEX_RANGE, ...RESULT], () =>
      this.readRange(table.name, String(index), options),
    );
  }

  /**
   * Deletes the items that `scan` returns, and returns their number. The whole table requires `all`,
   * even with `where`. Unlike other writes, it must be awaited.
   */
  deleteRange<T>(
    table: Table<T>,
    options: RangeOptions & CallOptions & { all?: boolean },
  ): Promise<number> {
    const count: Promise<number> = start(options, [...RANGE, "all"], async () => {
      const { all, ...range } = options;
      checkDeletedRange(range);
      if ((all === true) === keyBounds(range).size > 0) {
        throw new TypeError("specify either a range of keys, or all for the whole table");
      }
      this.pendingDeletes++;
      try {
        const items = await this.readRange(table.name, undefined, range);
        for (const { key } of items) this.delete(table, key);
        return items.length;
      } finally {
        this.pendingDeletes--;
      }
    }).catch((error: unknown) => {
      // Unlike that of a read, the failure is an unhandled rejection if this run can still commit.
      if (this.isFinished || this.isOutdated) count.catch(() => undefined);
      throw error;
    });
    return count;
  }

  put<T>(
    table: Table<T>,
    key: TypedKey,
    value: T,
    options: Condition & { ttlMs?: Ttl } = {},
  ): void {
    const { ttlMs, ...condition } = options;
    this.write(table.name, key, { ...valueJson(value), ttl: ttlText(ttlMs) }, condition);
  }

  delete<T>(table: Table<T>, key: TypedKey, condition: Condition = {}): void {
    this.write(table.name, key, { delete: true }, condition);
  }

  /**
   * Changes a document without reading it. Several changes to a key are applied in order. After a
   * put or delete of the key, an impossible change throws a ConditionError immediately.
   */
  change<T>(
    table: Table<T>,
    key: TypedKey,
    change: Change,
    options: Condition & { ttlMs?: Ttl } = {},
  ): void {
    const { ttlMs, ...condition } = options;
    this.write(table.name, key, { change: changeJson(change, ttlMs) }, condition);
  }

  private async lookUp<T>(slot: Slot, key: TypedKey): Promise<Item<T> | undefined> {
    const { action } = slot;
    let item: ItemJson | undefined = action?.delete ? undefined : action;
    if (dependsOnItem(action)) {
      const found = await this.read(slot);
      this.checkActive();
      item = this.record(slot, found);
      // The change is still sent, because only the node knows the item's remaining TTL.
      if (action?.change) item = { document: this.apply(slot, item, action.change) };
    }
    return item && parseItem(storedKey(key), parse(stringify(item), this.cluster.format));
  }

  private async readRange<T>(
    table: string,
    index: string | undefined,
    options: RangeReadOptions & CallOptions,
  ): Promise<Item<T>[]> {
    this.checkActive();
    const read = new RangeRead(table, index, options, this.cluster.format);
    const writes = [...this.slots.values()].filter((slot) => slot.table === table && slot.action);
    const earlier = new Map(writes.map((slot) => [slot, slot.action as Action]));
    const limit = Math.min(options.limit ?? Infinity, KEY_COUNT_MAX + 1);
    const given = { ...options, limit, level: "linearizable", signal: this.signal };
    const [handle, items] = [this.table(table), [] as Item<unknown>[]];
    const found =
      index === undefined ? handle.scan(given as RangeOptions) : handle.query(index, given);
    for await (const item of found) items.push(item);
    read.complete(items);
    const results = items.map((item) => this.storedSlot(table, item.key));
    if (new Set([...results, ...this.usedSlots()]).size > KEY_COUNT_MAX) {
      const message =
        `with the results from table ${table}, the transaction would have more than` +
        ` ${KEY_COUNT_MAX} keys; specify a limit or a narrower range`;
      throw new RejectedError(message, "limit_exceeded");
    }
    await this.rejectIfAffected(read, new Set(results), earlier);
    options.signal?.throwIfAborted();
    this.checkActive();
    const copies = items.map((item, i) => {
      const slot = results[i] as Slot;
      const json = this.record(slot, item);
      if (!read.isProjected) slot.read ??= Promise.resolve(item);
      return parseItem<T>(scannedKey(item.key), parse(stringify(json), this.cluster.format));
    });
    this.ranges.push({ read, results });
    return copies;
  }

  /** Rejects a range read that would have other results after the given buffered writes. */
  private async rejectIfAffected(
    read: RangeRead,
    results: Set<Slot>,
    writes: Map<Slot, Action>,
  ): Promise<void> {
    let fields: string[] | undefined;
    for (const [slot, action] of writes) {
      if (!results.has(slot)) {
        if (action.delete || !read.coversKey(slot.key)) continue;
        if (read.index !== undefined) {
          fields ??= (await new Indexes(this.cluster, read.table, this.signal).describe(read.index))
            .fields;
        }
        let { document } = action;
        if (action.change) {
          const found = await this.read(slot);
          this.checkActive();
          document = this.apply(slot, this.record(slot, found), action.change);
        }
        if (!read.coversValue(document, fields ?? [])) continue;
      }
      const reason = "its earlier write could change the results of a range; read the range first";
      throw new RejectedError(aborted(slot, reason), "invalid_request");
    }
  }

  /** Makes the commit depend on an item that was read, and returns the item as JSON. */
  private record(slot: Slot, item: Item<unknown> | undefined): ItemJson | undefined {
    if (item && item.siblings.length > 1) {
      const message = `table ${slot.table} has siblings, so it does not support transactions`;
      throw new RejectedError(message, "invalid_request");
    }
    const version = item?.version ?? null;
    if (slot.version !== undefined && slot.version !== version) {
      this.isOutdated = true;
      const message = "an item has changed between two reads, so the transaction runs again";
      throw new UnavailableError(message, "transaction_conflict", { cause: "conflict" });
    }
    slot.version = version;
    const expires = item?.expires?.toISOString();
    return item && { ...valueJson(item.value), version: item.version, expires };
  }

  private table(name: string): Table {
    return new Table(name, this.cluster, this.session, true);
  }

  private read(slot: Slot): Promise<Item<unknown> | undefined> {
    const options = { level: "linearizable", signal: this.signal };
    return (slot.read ??= this.table(slot.table).get(slot.key, options));
  }

  private readBatch(table: string, slots: Slot[]): void {
    const keys = slots.map((slot) => slot.key);
    const batch = this.table(table).getMany(keys, { level: "linearizable", signal: this.signal });
    slots.forEach((slot, i) => {
      slot.read = batch.then(({ [i]: item }) => {
        if (item instanceof GamutError) throw item;
        return item;
      });
    });
  }

  private apply(slot: Slot, item: ItemJson | undefined, change: ChangeJson): unknown {
    try {
      return applyChange(item, change);
    } catch (error) {
      throw error instanceof ConditionError
        ? this.failure(slot, error.reason, error.message)
        : error;
    }
  }

  private failure(slot: Slot, cause: FailureReason, reason: string): ConditionError {
    const details = { cause, reason, currentVersion: slot.version };
    const error = new ConditionError(aborted(slot, reason), "condition_not_met", details);
    this.failures.add(error);
    return error.about(slot.table, slot.givenKey ?? slot.key);
  }

  /** Returns whether a failed condition may be due to an item that changed after its read. */
  private async isStale(error: unknown, slot?: Slot): Promise<boolean> {
    if (!isItemError(error) || this.reads().length + this.ranges.length === 0) return false;
    // The items that follow the keys are ranges.
    if (!slot && error.details.item !== undefined) return true;
    const hasOtherCauses =
      slot?.action?.change ??
      slot?.condition.ifFields ??
      ["duplicate", "size"].includes(error.details.cause ?? "");
    if (slot?.version !== undefined && !hasOtherCauses) return true;
    // The error reports only one item, whose write may have been computed from any of the reads.
    return await this.hasChanged();
  }

  /**
   * Returns whether the function may have failed because its reads do not fit together.
   * @internal
   */
  async runsAgain(error: unknown): Promise<boolean> {
    this.isFinished = true;
    if (this.isOutdated) return true;
    if (error instanceof GamutError && !this.failures.has(error)) return false;
    // The function's error may be the result of a phantom, so a failed check replaces it.
    if (this.ranges.length > 0) return await this.hasChanged();
    return this.reads().length > 1 && (await this.hasChanged().catch(() => false));
  }

  private reads(): Slot[] {
    return [...this.slots.values()].filter((slot) => slot.version !== undefined);
  }

  /** Returns the keys of the commit: the writes, and then the other reads. */
  private usedSlots(): Slot[] {
    const writes = [...this.slots.values()].filter((slot) => slot.action);
    return [...writes, ...this.reads().filter((slot) => !slot.action)];
  }

  /** Returns a request with the keys, which include all reads, and with the ranges. */
  private body(slots: Slot[], itemJson: (slot: Slot) => object): string {
    const ranges = this.ranges.map(({ read, results }) =>
      read.json(results.map((slot) => slots.indexOf(slot))),
    );
    return stringify({ items: [...slots.map(itemJson), ...ranges] });
  }

  /** Returns whether an item or range may have changed after it was read. */
  private async hasChanged(): Promise<boolean> {
    const { signal } = this;
    const body = this.body(this.reads(), checkJson);
    try {
      await this.cluster.send({ method: "POST", path: PATH, headers: {}, body, signal });
      return false;
    } catch (check) {
      if (check instanceof ConditionError || hasCode(check, "transaction_conflict")) return true;
      throw check;
    }
  }

  private checkActive(): void {
    if (this.isFinished) throw new Error("the transaction has ended; await all of its steps");
    this.cluster.checkOpen();
  }

  private slot(table: string, givenKey: TypedKey): Slot {
    const slot = this.storedSlot(table, givenKey);
    slot.givenKey ??= givenKey;
    return slot;
  }

  private storedSlot(table: string, key: TypedKey): Slot {
    this.checkActive();
    const id = JSON.stringify([table, keyJson(key)]);
    // The key is a copy, so that the application can reuse its buffer.
    const slot = this.slots.get(id) ?? { table, key: scannedKey(key), condition: {} };
    this.slots.set(id, slot);
    return slot;
  }

  private write(table: string, key: TypedKey, given: Action, condition: Condition): void {
    checkOptions(condition, CONDITIONS);
    const slot = this.slot(table, key);
    // A copy, so that the application can continue to modify its objects.
    const copy = <V>(value: V) => parse<V>(stringify(value, this.cluster.format), EXACT);
    const action = copy(given);
    if (slot.action) {
      this.checkLaterWrite(slot, condition);
      slot.action = this.merge(slot, slot.action, action);
    } else {
      const ifFields = condition.ifFields && copy(filterJson(condition.ifFields));
      slot.condition = { ...conditionJson(condition), ifFields };
      slot.action = action;
    }
  }

  private checkLaterWrite(slot: Slot, condition: Condition): void {
    if (condition.ifVersion ?? condition.ifFields) {
      throw new TypeError("only the first write to a key can have ifVersion or ifFields");
    }
    if (slot.action?.delete && condition.ifPresent) {
      throw this.failure(slot, "missing", "the transaction has already deleted this key");
    }
    if (!slot.action?.delete && condition.ifAbsent) {
      throw this.failure(slot, "exists", "the transaction has already written this key");
    }
  }

  /** Returns one write that has the effect of two. */
  private merge(slot: Slot, first: Action, second: Action): Action {
    const { change } = second;
    if (!change) {
      slot.replaced ??= first.change;
      return second;
    }
    if (first.change) {
      const steps = [...first.change.steps, ...change.steps];
      return { change: { ...first.change, steps, ttl: change.ttl ?? first.change.ttl } };
    }
    const document = this.apply(slot, first.delete ? undefined : first, change);
    return { document, ttl: change.ttl ?? first.ttl };
  }

  /**
   * Returns false if the transaction must run again.
   * @internal
   */
  async commit(): Promise<boolean> {
    this.isFinished = true;
    if (this.isOutdated) return false;
    if (this.pendingDeletes > 0) {
      throw new TypeError("the function returned before deleteRange had finished; await it");
    }
    const slots = this.usedSlots();
    if (slots.length + this.ranges.length === 0) return true;
    try {
      for (const slot of slots) {
        if (slot.replaced)
          this.apply(slot, this.record(slot, await this.read(slot)), slot.replaced);
      }
      const body = this.body(slots, (slot) => this.itemJson(slot));
      const { session, signal } = this;
      const request = { method: "POST", path: PATH, headers: {}, body, session, signal };
      // Without an operation ID, a node validates reads without storing the outcome.
      const needsId = this.ranges.length > 0 || slots.some((slot) => slot.action);
      await (needsId ? this.cluster.write(request) : this.cluster.read(request));
      return true;
    } catch (error) {
      const slot = isItemError(error) ? slots[error.details.item ?? -1] : undefined;
      if (hasCode(error, "transaction_conflict") || (await this.isStale(error, slot))) return false;
      throw slot && isItemError(error)
        ? error.about(slot.table, slot.givenKey ?? slot.key)
        : withKey(error, slots);
    }
  }

  private itemJson(slot: Slot): object {
    const { table, key, version, action, condition } = slot;
    if (version === undefined) return { table, ...keyJson(key), ...condition, ...action };
    if ((condition.ifVersion ?? version) !== version) {
      throw this.failure(slot, "version", "it does not have the expected version");
    }
    if (version === null && condition.ifPresent) {
      throw this.failure(slot, "missing", "it does not exist");
    }
    if (version !== null && condition.ifAbsent) {
      throw this.failure(slot, "exists", "it already exists");
    }
    return { ...checkJson(slot), ifFields: condition.ifFields, ...action };
  }
}

function aborted({ table, key, givenKey = key }: Slot, reason: string): string {
  const text = inspect(givenKey, { breakLength: Infinity });
  return `transaction aborted by key ${text} of table ${table}: ${reason}`;
}

/** Replaces the index with which a node refers to an invalid item by its key. */
function withKey(error: unknown, slots: Slot[]): unknown {
  if (!(error instanceof RejectedError)) return error;
  const [, index, reason = ""] = /^items\[(\d+)\]: (.*)/s.exec(error.message) ?? [];
  const slot = slots[Number(index)];
  return slot ? new RejectedError(aborted(slot, reason), error.code, error.details) : error;
}

/** Starts a read, which a function may leave unawaited if it no longer needs the result. */
function start<R>(options: CallOptions, allowed: string[], read: () => Promise<R>): Promise<R> {
  const result = (async () => {
    checkOptions(options, [...allowed, "signal"]);
    options.signal?.throwIfAborted();
    return await abortable(read(), options.signal);
  })();
  result.catch(() => undefined);
  return result;
}

/** Returns whether the value of a key, after its buffered write, depends on the stored item. */
function dependsOnItem(action: Action | undefined): boolean {
  return action === undefined || action.change !== undefined;
}

/** Returns an item that requires a key to be as it was read. */
function checkJson({ table, key, version }: Slot): object {
  return { table, ...keyJson(key), ...(version ? { ifVersion: version } : { ifAbsent: true }) };
}
