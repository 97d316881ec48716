import { inspect } from "node:util";
import { abortable } from "./cancellation.js";
import { applyChange } from "./editor.js";
import {
  ConditionError,
  type FailureReason,
  GamutError,
  hasCode,
  RejectedError,
} from "./errors.js";
import { filterJson } from "./filter.js";
import { EXACT, parse, stringify } from "./json.js";
import { type Key, keyJson, parseKey, storedKey, type TypedKey } from "./keys.js";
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

/** A buffered write. Its numbers are ExactNumbers, so that a change on the client rounds none. */
type Action = ItemJson & { ttl?: string; delete?: boolean; change?: ChangeJson };

/** What a transaction has done with one key. */
interface Slot {
  table: string;
  key: Key;
  /** The key as the application first specified it, for errors. */
  givenKey: TypedKey;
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
  private isFinished = false;

  /** @internal */
  constructor(
    private readonly cluster: Cluster,
    private readonly session?: Session,
    private readonly signal?: AbortSignal,
  ) {}

  /** Reads an item. The transaction commits only if the item is still unchanged. */
  get<T>(table: Table<T>, key: TypedKey, options: CallOptions = {}): Promise<Item<T> | undefined> {
    return start(options, () => this.lookUp(this.slot(table.name, key), key));
  }

  /** Reads several items in one batch, as `get` does. Rejects if any of the reads fails. */
  getMany<T>(
    table: Table<T>,
    keys: readonly TypedKey[],
    options: CallOptions = {},
  ): Promise<(Item<T> | undefined)[]> {
    return start(options, () => {
      checkKeys(keys);
      const slots = keys.map((key) => this.slot(table.name, key));
      const unread = [...new Set(slots)].filter((slot) => !slot.read && dependsOnItem(slot.action));
      if (unread.length > 0) this.readBatch(table.name, unread);
      return Promise.all(slots.map((slot, i) => this.lookUp<T>(slot, keys[i] as TypedKey)));
    });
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
      item = record(slot, found);
      // The change is still sent, because only the node knows the item's remaining TTL.
      if (action?.change) item = { document: this.apply(slot, item, action.change) };
    }
    return item && parseItem(storedKey(key), parse(stringify(item), this.cluster.format));
  }

  private table(name: string): Table {
    return new Table(name, this.cluster, this.session, EXACT);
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
    return error.about(slot.table, slot.givenKey);
  }

  /** Returns whether a failed condition may be due to an item that changed after its read. */
  private async isStale(error: unknown, slot?: Slot): Promise<boolean> {
    const reads = this.reads();
    if (!(error instanceof ConditionError) || reads.length === 0) return false;
    const hasOtherCauses = slot?.action?.change ?? slot?.condition.ifFields;
    if (slot?.version !== undefined && !hasOtherCauses) return true;
    // The error reports only one item, whose write may have been computed from any of the reads.
    return await this.hasChanged(reads);
  }

  /**
   * Returns whether the function may have failed because its reads do not fit together.
   * @internal
   */
  async runsAgain(error: unknown): Promise<boolean> {
    this.isFinished = true;
    const reads = this.reads();
    if ((error instanceof GamutError && !this.failures.has(error)) || reads.length < 2)
      return false;
    return await this.hasChanged(reads).catch(() => false);
  }

  private reads(): Slot[] {
    return [...this.slots.values()].filter((slot) => slot.version !== undefined);
  }

  /** Returns whether an item may have changed after it was read. */
  private async hasChanged(reads: Slot[]): Promise<boolean> {
    const { signal } = this;
    const body = stringify({ items: reads.map(checkJson) });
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
    this.checkActive();
    const encoded = keyJson(givenKey);
    const id = JSON.stringify([table, encoded]);
    // The key is a copy, so that the application can reuse its buffer.
    const slot = this.slots.get(id) ?? { table, key: parseKey(encoded), givenKey, condition: {} };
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
    const writes = [...this.slots.values()].filter((slot) => slot.action);
    const slots = [...writes, ...this.reads().filter((slot) => !slot.action)];
    if (slots.length === 0) return true;
    try {
      for (const slot of writes) {
        if (slot.replaced) this.apply(slot, record(slot, await this.read(slot)), slot.replaced);
      }
      const body = stringify({ items: slots.map((slot) => this.itemJson(slot)) });
      const { session, signal } = this;
      await this.cluster.write({ method: "POST", path: PATH, headers: {}, body, session, signal });
      return true;
    } catch (error) {
      const slot = error instanceof ConditionError ? slots[error.details.item ?? -1] : undefined;
      if (hasCode(error, "transaction_conflict") || (await this.isStale(error, slot))) return false;
      throw slot
        ? (error as ConditionError).about(slot.table, slot.givenKey)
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

function aborted({ table, givenKey }: Slot, reason: string): string {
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
function start<R>(options: CallOptions, read: () => Promise<R>): Promise<R> {
  const result = (async () => {
    checkOptions(options, ["signal"]);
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

/** Makes the commit depend on an item that was read, and returns the item as JSON. */
function record(slot: Slot, item: Item<unknown> | undefined): ItemJson | undefined {
  slot.version = item?.version ?? null;
  const expires = item?.expires?.toISOString();
  return item && { ...valueJson(item.value), version: item.version, expires };
}

/** Returns an item that requires a key to be as it was read. */
function checkJson({ table, key, version }: Slot): object {
  return { table, ...keyJson(key), ...(version ? { ifVersion: version } : { ifAbsent: true }) };
}
