import { ConditionError, GamutError, hasCode } from "./errors.js";
import { parse, stringify } from "./json.js";
import type { Cluster, Session } from "./retry.js";
import { Table } from "./table.js";
import {
  type Change,
  changeJson,
  checkOptions,
  type Condition,
  conditionJson,
  CONDITIONS,
  type Item,
  type ItemJson,
  type Key,
  keyJson,
  parseItem,
  parseKey,
  type Ttl,
  ttlText,
  valueJson,
} from "./values.js";

const PATH = "/v1/transactions";

type Action = ItemJson & { ttl?: string; delete?: boolean; change?: object };

/** What a transaction has done with one key. */
interface Slot {
  table: string;
  key: Key;
  read?: Promise<Item<unknown> | undefined>;
  /** The version that was read; null if the item did not exist. */
  version?: string | null;
  action?: Action;
  condition: Condition;
}

/** One run of a transaction. Its writes take effect at the commit. */
export class Transaction {
  private readonly slots = new Map<string, Slot>();
  private isFinished = false;

  /** @internal */
  constructor(
    private readonly cluster: Cluster,
    private readonly session?: Session,
  ) {}

  /** Reads an item. The transaction commits only if the item is still unchanged. */
  get<T>(table: Table<T>, key: Key): Promise<Item<T> | undefined> {
    const item = this.lookUp(table, key);
    // A function may return without awaiting a read that it no longer needs.
    item.catch(() => undefined);
    return item;
  }

  private async lookUp<T>(table: Table<T>, key: Key): Promise<Item<T> | undefined> {
    const slot = this.slot(table.name, key);
    const { action } = slot;
    if (action?.change)
      throw new Error("a key cannot be read after a change in the same transaction");
    if (action) return action.delete ? undefined : parseItem(key, parse(stringify(action)));
    slot.read ??= this.read(slot);
    const item = await slot.read;
    this.checkActive();
    slot.version = item?.version ?? null;
    return (
      item &&
      parseItem(key, {
        ...parse<ItemJson>(stringify(valueJson(item.value))),
        version: item.version,
        expires: item.expires?.toISOString(),
      })
    );
  }

  /** Stores a value. A condition refers to the item as it was before the transaction. */
  put<T>(table: Table<T>, key: Key, value: T, options: Condition & { ttlMs?: Ttl } = {}): void {
    const { ttlMs, ...condition } = options;
    this.write(table.name, key, { ...valueJson(value), ttl: ttlText(ttlMs) }, condition);
  }

  delete<T>(table: Table<T>, key: Key, condition: Condition = {}): void {
    this.write(table.name, key, { delete: true }, condition);
  }

  /** Changes a document without reading it. It must be the only write to its key. */
  change<T>(table: Table<T>, key: Key, change: Change): void {
    this.write(table.name, key, { change: changeJson(change) }, {});
  }

  private read({ table, key }: Slot): Promise<Item<unknown> | undefined> {
    return new Table(table, this.cluster, this.session).get(key, { level: "linearizable" });
  }

  /** Returns whether a failed condition may be due to an item that changed after its read. */
  private async isStale(error: unknown, slots: Slot[]): Promise<boolean> {
    const reads = slots.filter((slot) => slot.version !== undefined);
    if (!(error instanceof ConditionError) || reads.length === 0) return false;
    const slot = slots[error.details.item ?? -1];
    if (slot?.version !== undefined && !slot.action?.change) return true;
    // The error reports only one item, whose write may have been computed from any of the reads.
    return await this.hasChanged(reads);
  }

  /**
   * Returns whether the function may have failed because its reads do not fit together.
   * @internal
   */
  async runsAgain(error: unknown): Promise<boolean> {
    this.isFinished = true;
    const reads = [...this.slots.values()].filter((slot) => slot.version !== undefined);
    if (error instanceof GamutError || reads.length < 2) return false;
    return await this.hasChanged(reads).catch(() => false);
  }

  /** Returns whether an item may have changed after it was read. */
  private async hasChanged(reads: Slot[]): Promise<boolean> {
    const body = stringify({ items: reads.map(checkJson) });
    try {
      await this.cluster.send({ method: "POST", path: PATH, headers: {}, body });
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

  private slot(table: string, key: Key): Slot {
    this.checkActive();
    const encoded = keyJson(key);
    const id = JSON.stringify([table, encoded]);
    // The key is a copy, so that the application can reuse its buffer.
    const slot = this.slots.get(id) ?? { table, key: parseKey(encoded), condition: {} };
    this.slots.set(id, slot);
    return slot;
  }

  private write(table: string, key: Key, action: Action, condition: Condition): void {
    checkOptions(condition, CONDITIONS);
    const slot = this.slot(table, key);
    if (slot.action === undefined) slot.condition = conditionJson(condition);
    else if (slot.action.change || action.change || Object.keys(condition).length > 0) {
      throw new Error("the key is already written; combine the writes into one");
    }
    // A copy, so that the application can go on modifying its object.
    slot.action = parse(stringify(action));
  }

  /**
   * Returns false if the transaction must run again.
   * @internal
   */
  async commit(): Promise<boolean> {
    this.isFinished = true;
    const all = [...this.slots.values()];
    const slots = [
      ...all.filter((slot) => slot.action),
      ...all.filter((slot) => !slot.action && slot.version !== undefined),
    ];
    if (slots.length === 0) return true;
    try {
      const body = stringify({ items: slots.map(itemJson) });
      await this.cluster.write({
        method: "POST",
        path: PATH,
        headers: {},
        body,
        session: this.session,
      });
      return true;
    } catch (error) {
      if (hasCode(error, "transaction_conflict") || (await this.isStale(error, slots)))
        return false;
      throw error;
    }
  }
}

function itemJson(slot: Slot): object {
  const { table, key, version, action, condition } = slot;
  if (version === undefined) return { table, ...keyJson(key), ...condition, ...action };
  const isMet = (condition.ifVersion ?? version) === version;
  if (!isMet || (version === null ? condition.ifPresent : condition.ifAbsent)) {
    const message = `the condition on a key of table ${table} is not satisfied`;
    throw new ConditionError(message, "condition_not_met", { currentVersion: version });
  }
  return { ...checkJson(slot), ...action };
}

/** Returns an item that requires a key to be as it was read. */
function checkJson({ table, key, version }: Slot): object {
  return { table, ...keyJson(key), ...(version ? { ifVersion: version } : { ifAbsent: true }) };
}
