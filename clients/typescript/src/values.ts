// The data types of the API, and their form in JSON.
import { isUint8Array } from "node:util/types";
import { SiblingsError } from "./errors.js";
import type { ExactNumber } from "./json.js";

export type KeyPart = string | Uint8Array;
/** A partition key, or a partition key and a sort key. */
export type Key = KeyPart | readonly [KeyPart, KeyPart];
export type Numeric = number | bigint | ExactNumber;
/** Milliseconds, or "never" to override the table's TTL. */
export type Ttl = number | "never";

export interface Condition {
  ifAbsent?: boolean;
  ifPresent?: boolean;
  ifVersion?: string;
}

export interface WriteOptions extends Condition {
  ttlMs?: Ttl;
  /** Replaces exactly the siblings of the read that returned this context. */
  context?: string;
  /** Rejects the write if a later holder of the lock has written to the partition. */
  fencedBy?: { readonly name: string; readonly token: number | bigint };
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

/** A page of a scan. It can be empty although more items follow. */
export interface Page<T> {
  items: Item<T>[];
  /** The token for the next page; undefined after the last. */
  token?: string;
}

export interface Changed {
  version: string;
  /** The new values of the fields that were added to. */
  numbers: Record<string, Numeric>;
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
  add(field: string, amount: Numeric, bounds: Bounds = {}): Change {
    checkOptions(bounds, BOUNDS);
    return this.with({ add: field, amount, ...bounds });
  }

  set(field: string, value: unknown): Change {
    return this.with({ set: field, value });
  }

  append(field: string, value: unknown): Change {
    return this.with({ append: field, value });
  }

  remove(field: string): Change {
    return this.with({ remove: field });
  }

  private with(step: object): Change {
    return new Change(this.initial, [...this.steps, step]);
  }
}

export interface KeyJson {
  key?: string;
  keyBase64?: string;
  sort?: string;
  sortBase64?: string;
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
export const CONDITIONS = ["ifAbsent", "ifPresent", "ifVersion"];
const FILTERS = ["prefix", "sortPrefix", "equal", "start", "end"];

/** Rejects options that would otherwise drop the condition of a write or scan. */
export function checkOptions(options: object, allowed: readonly string[]): void {
  for (const [name, value] of Object.entries(options)) {
    if (!allowed.includes(name)) {
      throw new TypeError(`unknown option ${name}; expected one of ${allowed.join(", ")}`);
    }
    if (!value && (name === "ifVersion" || name === "fencedBy" || name === "within")) {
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

export function ttlText(ttl: Ttl | undefined): string | undefined {
  return typeof ttl === "number" ? `${Math.ceil(ttl)}ms` : ttl;
}

export function toBuffer(part: KeyPart): Buffer {
  if (isUint8Array(part)) return Buffer.from(part.buffer, part.byteOffset, part.length);
  if (typeof part !== "string" || /\p{Surrogate}/u.test(part)) {
    throw new TypeError("a key must be a Uint8Array or a string without unpaired surrogates");
  }
  return Buffer.from(part);
}

export function splitKey(key: Key): [Buffer, Buffer] {
  const parts: unknown[] = Array.isArray(key) ? key : [key, ""];
  if (parts.length !== 2) {
    throw new TypeError(`a key has a partition key and a sort key, not ${parts.length} parts`);
  }
  const [partition, sort] = parts as [KeyPart, KeyPart];
  return [toBuffer(partition), toBuffer(sort)];
}

export function keyJson(key: Key): KeyJson {
  const [partition, sort] = splitKey(key);
  return { keyBase64: partition.toString("base64"), sortBase64: sort.toString("base64") };
}

export function valueJson(value: unknown): ItemJson {
  if (value === undefined) throw new TypeError("a value must not be undefined");
  if (typeof value === "function" || typeof value === "symbol") {
    throw new TypeError(`JSON cannot represent ${typeof value}`);
  }
  return isUint8Array(value) ? { base64: toBuffer(value).toString("base64") } : { document: value };
}

export function changeJson(change: Change, ttl?: Ttl): object {
  return { steps: change.steps, initial: change.initial, ttl: ttlText(ttl) };
}

export function conditionJson({ ifAbsent, ifPresent, ifVersion }: Condition): Condition {
  return { ifAbsent: ifAbsent || undefined, ifPresent: ifPresent || undefined, ifVersion };
}

export function parseTime(text: string | undefined): Date | undefined {
  return text === undefined ? undefined : new Date(text);
}

export function parseKey(json: KeyJson): Key {
  const key = json.key ?? Buffer.from(json.keyBase64 ?? "", "base64");
  const sort = json.sortBase64 ? Buffer.from(json.sortBase64, "base64") : json.sort;
  return sort ? [key, sort] : key;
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
