// The data types of the API, and their form in JSON.
import { isUint8Array } from "node:util/types";
import { SiblingsError } from "./errors.js";
import type { Filter } from "./filter.js";
import type { ExactNumber } from "./json.js";
import { type Key, type KeyJson, splitKey, toBuffer } from "./keys.js";

export type Numeric = number | bigint | ExactNumber;
/** Milliseconds, or "never" to override the table's TTL. */
export type Ttl = number | "never";

/**
 * Names separated by dots, or the names and array indexes that lead to a field, such as
 * `["lines", 0, "count"]`. A change is rejected if the latter matches nothing.
 */
export type FieldPath = string | readonly (string | number)[];

export interface CallOptions {
  /**
   * Ends the call, which then rejects with the signal's reason. A write that may have reached a
   * node rejects with an UnknownOutcomeError instead, whose `cause` is that reason.
   */
  signal?: AbortSignal;
}

export interface Condition {
  ifAbsent?: boolean;
  ifPresent?: boolean;
  ifVersion?: string;
  /** Requires that the item is a document that matches a filter. */
  ifFields?: Filter;
}

export interface WriteOptions extends Condition, CallOptions {
  ttlMs?: Ttl;
  /** Replaces exactly the siblings of the read that returned this context. */
  context?: string;
  /** Rejects the write if a later holder of the lock has written to the partition. */
  fencedBy?: { readonly name: string; readonly token: number | bigint };
}

export interface ReturningOptions extends WriteOptions {
  /** Returns the item as it was before or after the write. Its value can have up to 64 KiB. */
  returning: "old" | "new";
}

export interface Bounds {
  atLeast?: Numeric;
  atMost?: Numeric;
}

/** One value of an item: a Buffer, or a decoded JSON document. */
export interface Sibling<T> {
  value: T;
  version: string;
  expires?: Date;
}

/** An item with its values. Only leaderless and multi-leader tables have several. */
export class Item<T> {
  constructor(
    readonly key: Key,
    readonly siblings: readonly Sibling<T>[],
    readonly context?: string,
  ) {
    // Unlike getters, own properties are part of JSON.stringify(item) and { ...item }. They would
    // hide the getters of a subclass.
    if (new.target !== Item || siblings.length !== 1) return;
    for (const name of ["value", "version", "expires"] as const) {
      const value = this[name];
      Object.defineProperty(this, name, { value, enumerable: true, configurable: true });
    }
  }

  /** The partition key and the sort key as bytes. `key` has text for valid UTF-8. */
  get keyBytes(): [Buffer, Buffer] {
    return splitKey(this.key);
  }

  /** The only value. Throws a SiblingsError if there are several. */
  get value(): T {
    return this.single().value;
  }

  /** The version of the only value, for `ifVersion`. */
  get version(): string {
    return this.single().version;
  }

  get expires(): Date | undefined {
    return this.single().expires;
  }

  private single(): Sibling<T> {
    const [first, second] = this.siblings;
    if (first !== undefined && second === undefined) return first;
    throw new SiblingsError(
      `the key has ${this.siblings.length} concurrent values;` +
        " merge item.siblings, and write the result with item.context",
      "siblings",
    );
  }
}

/** A page of a scan or query. It can be empty although more items follow. */
export interface Page<T> {
  items: Item<T>[];
  /** The token for the next page; undefined after the last. */
  token?: string;
}

export interface Changed {
  version: string;
  /** The new values of the fields that were added to. A path of segments is named by its JSON. */
  numbers: Record<string, Numeric>;
}

/** The result of a write with `returning`. */
export interface Returned<T> extends Changed {
  /** The old or new item, or undefined if there is none. */
  item: Item<T> | undefined;
}

/** A change to one item. `after` is undefined if the item was deleted or has expired. */
export interface ChangeEvent<T> {
  key: Key;
  /**
   * The partition key and the sort key as bytes. `key` has text for valid UTF-8. Every event from a
   * feed has this property, but a copy does not.
   */
  readonly keyBytes?: [Buffer, Buffer];
  before?: Item<T>;
  /** Set if the feed did not store the old value, so it is unknown whether the item existed. */
  beforeOmitted?: true;
  after?: Item<T>;
  version: string;
  time: Date;
  position: string;
}

/** Changes in feed order. The reader has caught up if there are none. */
export interface ChangePage<T> {
  changes: ChangeEvent<T>[];
  position: string;
}

/** Atomic updates to the fields of a document. Each method returns a longer change. */
export class Change {
  /** @param initial the document to start from if the item does not exist */
  constructor(
    readonly initial?: object,
    readonly steps: readonly object[] = [],
  ) {}

  /** Adds to a number. The write is rejected if the result would be out of bounds. */
  add(field: FieldPath, amount: Numeric, bounds: Bounds = {}): Change {
    checkOptions(bounds, BOUNDS);
    return this.with({ add: field, amount, ...bounds });
  }

  set(field: FieldPath, value: unknown): Change {
    return this.with({ set: field, value });
  }

  append(field: FieldPath, value: unknown): Change {
    return this.with({ append: field, value });
  }

  remove(field: FieldPath): Change {
    return this.with({ remove: field });
  }

  private with(step: object): Change {
    return new Change(this.initial, [...this.steps, step]);
  }
}

export interface ChangeJson {
  steps: readonly object[];
  initial?: object;
  ttl?: string;
}

export interface ItemJson extends KeyJson {
  document?: unknown;
  text?: string;
  base64?: string;
  version?: string;
  expires?: string;
  siblings?: ItemJson[];
  context?: string;
}

export const BOUNDS = ["atLeast", "atMost"];
export const CONDITIONS = ["ifAbsent", "ifPresent", "ifVersion", "ifFields"];
const NOT_EMPTY = ["ifVersion", "ifFields", "fencedBy", "within"];
const FILTERS = ["prefix", "sortPrefix", "sortStart", "sortEnd", "equal", "start", "end", "where"];

/** Rejects options that would otherwise drop the condition of a write or scan. */
export function checkOptions(options: object, allowed: readonly string[]): void {
  for (const [name, value] of Object.entries(options)) {
    if (!allowed.includes(name)) {
      throw new TypeError(`unknown option ${name}; expected one of ${allowed.join(", ")}`);
    }
    const isZeroKey = name === "within" && (value === 0 || value === 0n);
    if (!value && !isZeroKey && NOT_EMPTY.includes(name)) {
      throw new TypeError(`${name} must not be empty or undefined`);
    }
    if (BOUNDS.includes(name) && (value === undefined || value === null)) {
      throw new TypeError(`${name} must not be ${value}; omit it to add without it`);
    }
    if (
      FILTERS.includes(name) &&
      (value === undefined || (Array.isArray(value) && !value.length))
    ) {
      throw new TypeError(`${name} must not be undefined or []; omit it to select without it`);
    }
  }
}

export function checkKeys(keys: unknown): void {
  if (typeof keys === "string" || isUint8Array(keys)) {
    throw new TypeError("getMany takes an array of keys; use get for a single key");
  }
}

export function ttlText(ttl: Ttl | undefined): string | undefined {
  return typeof ttl === "number" ? `${Math.ceil(ttl)}ms` : ttl;
}

export function valueJson(value: unknown): ItemJson {
  if (value === undefined) throw new TypeError("a value must not be undefined");
  if (typeof value === "function" || typeof value === "symbol") {
    throw new TypeError(`JSON cannot represent ${typeof value}`);
  }
  return isUint8Array(value) ? { base64: toBuffer(value).toString("base64") } : { document: value };
}

export function changeJson(change: Change, ttl?: Ttl): ChangeJson {
  return { steps: change.steps, initial: change.initial, ttl: ttlText(ttl) };
}

export function conditionJson({ ifAbsent, ifPresent, ifVersion }: Condition): Condition {
  return { ifAbsent: ifAbsent || undefined, ifPresent: ifPresent || undefined, ifVersion };
}

export function parseTime(text: string | undefined): Date | undefined {
  return text === undefined ? undefined : new Date(text);
}

export function parseItem<T>(key: Key, json: ItemJson): Item<T> {
  const siblings = (json.siblings ?? [json]).map((each) => ({
    value: parseValue(each) as T,
    version: each.version ?? "",
    expires: parseTime(each.expires),
  }));
  return new Item(key, siblings, json.context);
}

function parseValue(json: ItemJson): unknown {
  if (json.text !== undefined) return Buffer.from(json.text);
  return json.base64 === undefined ? json.document : Buffer.from(json.base64, "base64");
}
