// The options of scans, queries and range deletes, and their form in a URL.
import { isUint8Array } from "node:util/types";
import { RejectedError } from "./errors.js";
import { type Filter, filterJson } from "./filter.js";
import { type JsonOptions, stringify } from "./json.js";
import { toBuffer, type TypedKeyPart } from "./keys.js";
import type { CallOptions, FieldPath } from "./values.js";

export interface ReadOptions extends CallOptions {
  /** A consistency level, such as "linearizable" or "eventual". */
  level?: string;
}

/** Selects items by key and by content. */
export interface RangeOptions {
  prefix?: TypedKeyPart;
  /** The first partition key, in a range-partitioned table. */
  start?: TypedKeyPart;
  /** The partition key before which the range ends, in a range-partitioned table. */
  end?: TypedKeyPart;
  /** Selects the items of one partition key. */
  within?: TypedKeyPart;
  sortPrefix?: TypedKeyPart;
  /** The first sort key. Requires `within`. */
  sortStart?: TypedKeyPart;
  /** The sort key before which the range ends. Requires `within`. */
  sortEnd?: TypedKeyPart;
  where?: Filter;
}

/** Selects documents by the values of the indexed fields: strings, numbers, booleans or Dates. */
export interface IndexRangeOptions {
  /** The value of the first field, or an array with the values of the leading fields. */
  equal?: unknown;
  /** The inclusive lower bound of the next field. */
  start?: unknown;
  /** The exclusive upper bound of the next field. */
  end?: unknown;
  where?: Filter;
}

export interface ResultOptions {
  /** Reverses the order. A scan of a hash-partitioned table needs `within` for this. */
  descending?: boolean;
  /** Returns only these fields of each document. Use a table whose type allows for that. */
  select?: readonly FieldPath[];
  /** The maximum number of matching items, in total or in one page. */
  limit?: number;
}

export interface ScanOptions extends RangeOptions, ResultOptions, ReadOptions {}

export interface PageOptions extends ScanOptions {
  /** The token of the previous page, which must have had the same range, order and filter. */
  token?: string;
}

export interface QueryOptions extends IndexRangeOptions, ResultOptions, ReadOptions {}

export interface QueryPageOptions extends QueryOptions {
  /** The token of the previous page, which must have had the same range, order and filter. */
  token?: string;
}

export interface DeleteRangeOptions extends RangeOptions, CallOptions {
  /** Selects the whole table. It is required if no other option selects a range of keys. */
  all?: boolean;
  /** Resumes after an IncompleteRangeDeleteError, with the same range and filter. */
  token?: string;
}

export type Query = Record<string, string | number | boolean | undefined>;

// A node rejects a request line above 32 KiB without identifying the parameter.
const FILTER_LENGTH_MAX = 30 << 10;
const SORT_BOUNDS = ["sortPrefix", "sortStart", "sortEnd"] as const;
const KEY_BOUNDS = ["prefix", "start", "end", "within", ...SORT_BOUNDS] as const;
export const RANGE = [...KEY_BOUNDS, "where"];
export const INDEX_RANGE = ["equal", "start", "end", "where"];
export const RESULT = ["descending", "select", "limit"];
export const READ = ["level", "signal"];

export function target(path: string, query: Query): string {
  let separator = "?";
  for (const name in query) {
    const value = query[name];
    if (value === undefined) continue;
    path += `${separator}${name}=${encodeURIComponent(value)}`;
    separator = "&";
  }
  return path;
}

export function base64url(part: TypedKeyPart | undefined): string | undefined {
  return part === undefined ? undefined : toBuffer(part).toString("base64url");
}

export function filterText(filter: Filter | undefined, format: JsonOptions): string | undefined {
  if (filter === undefined) return undefined;
  const text = stringify(filterJson(filter), format);
  const { length } = encodeURIComponent(text);
  if (length <= FILTER_LENGTH_MAX) return text;
  const message = `the filter has ${length} bytes in a URL; the limit is ${FILTER_LENGTH_MAX}`;
  throw new RejectedError(message, "invalid_request");
}

function isEmpty(bound: TypedKeyPart | undefined): boolean {
  return bound === "" || (isUint8Array(bound) && bound.length === 0);
}

/** Rejects an empty bound, which usually comes from an unset variable and widens the range. */
export function checkDeletedRange(options: RangeOptions): void {
  const name = KEY_BOUNDS.find((each) => isEmpty(options[each]));
  if (name) throw new TypeError(`${name} must not be empty in a range delete`);
}

export function rangeQuery(options: RangeOptions, format: JsonOptions): Query {
  for (const name of SORT_BOUNDS) {
    if (options[name] !== undefined && options.within === undefined) {
      throw new TypeError(`${name} applies to one partition key; specify it with within`);
    }
  }
  for (const name of ["end", "sortEnd"] as const) {
    if (isEmpty(options[name])) {
      throw new TypeError(`${name} must not be empty; omit it to continue to the last key`);
    }
  }
  return {
    prefix: base64url(options.prefix),
    from: base64url(options.start),
    to: base64url(options.end),
    within: base64url(options.within),
    sort: base64url(options.sortPrefix),
    "sort-from": base64url(options.sortStart),
    "sort-to": base64url(options.sortEnd),
    encoding: "base64url",
    where: filterText(options.where, format),
  };
}

export function indexQuery(options: IndexRangeOptions, format: JsonOptions): Query {
  const equal = options.equal === undefined ? undefined : stringify([options.equal].flat(), format);
  const from = indexBound("start", options.start, format);
  const to = indexBound("end", options.end, format);
  if ((equal ?? from ?? to) === undefined) throw new TypeError("specify equal, start or end");
  return { equal, from, to, where: filterText(options.where, format) };
}

function indexBound(name: string, given: unknown, format: JsonOptions): string | undefined {
  if (given === undefined) return undefined;
  const bound = stringify(Array.isArray(given) && given.length === 1 ? given[0] : given, format);
  if (!/^(null|[[{])/.test(bound)) return bound;
  throw new TypeError(
    `${name} must be one string, number or boolean, not ${bound};` +
      " specify the fields before the range with equal",
  );
}

export function resultQuery({ descending, select, level }: ResultOptions & ReadOptions): Query {
  if (select !== undefined && (!Array.isArray(select) || select.length === 0)) {
    throw new TypeError("select must be an array of at least one field");
  }
  return { descending: descending ? true : undefined, select: select && stringify(select), level };
}
