// A scan or query of a transaction: its form in a commit, and the writes that could affect it.
import { EXACT, type JsonOptions, parse } from "./json.js";
import { type Key, splitKey, toBuffer } from "./keys.js";
import {
  compare,
  type ComparisonsJson,
  haveSameType,
  indexValues,
  isTruncated,
  matches,
  type Scalar,
} from "./matching.js";
import {
  type IndexRangeOptions,
  indexQuery,
  type RangeOptions,
  rangeQuery,
  type ResultOptions,
} from "./ranges.js";
import type { Item } from "./values.js";

const KEY_MEMBERS = {
  prefix: "prefixBase64",
  start: "fromBase64",
  end: "toBase64",
  within: "withinBase64",
  sortPrefix: "sortBase64",
  sortStart: "sortFromBase64",
  sortEnd: "sortToBase64",
};
type Bound = keyof typeof KEY_MEMBERS;

export type RangeReadOptions = (RangeOptions | IndexRangeOptions) & ResultOptions;

/** Returns copies of the options that restrict the keys of a scan. */
export function keyBounds(options: RangeOptions): Map<Bound, Buffer> {
  const bounds = new Map<Bound, Buffer>();
  for (const name of Object.keys(KEY_MEMBERS) as Bound[]) {
    const bound = Buffer.from(toBuffer(options[name] === undefined ? "" : options[name]));
    if (bound.length > 0) bounds.set(name, bound);
  }
  return bounds;
}

/** A scan, or a query of `index`. It shares no mutable object with the application. */
export class RangeRead {
  readonly isProjected: boolean;
  private readonly isDescending: boolean;
  private readonly limit: number;
  private readonly bounds: Map<Bound, Buffer>;
  private readonly members: {
    where?: ComparisonsJson[];
    equal?: Scalar[];
    from?: Scalar;
    to?: Scalar;
  };
  /** The last result, if the read has stopped at its limit. */
  private last?: Item<unknown>;

  constructor(
    readonly table: string,
    readonly index: string | undefined,
    options: RangeReadOptions,
    format: JsonOptions,
  ) {
    const isScan = index === undefined;
    const query = isScan
      ? rangeQuery(options as RangeOptions, format)
      : indexQuery(options, format);
    const names = isScan ? ["where"] : ["where", "equal", "from", "to"];
    this.members = Object.fromEntries(
      names.map((name) => [name, query[name] && parse(String(query[name]), EXACT)]),
    );
    this.bounds = keyBounds(isScan ? (options as RangeOptions) : {});
    this.isProjected = options.select !== undefined;
    this.isDescending = Boolean(options.descending);
    // A scan also accepts a number in a string.
    this.limit = Number(options.limit ?? Infinity);
  }

  complete(results: readonly Item<unknown>[]): void {
    this.last = results.length === this.limit ? results.at(-1) : undefined;
  }

  /** Returns the item that requires the range to contain only the results at these positions. */
  json(ifOnly: number[]): object {
    const bounds = [...this.bounds].map(
      ([name, bound]) => [KEY_MEMBERS[name], bound.toString("base64")] as const,
    );
    return {
      table: this.table,
      index: this.index,
      ...Object.fromEntries(bounds),
      ...this.members,
      descending: this.isDescending || undefined,
      limit: this.last && this.limit,
      ifOnly,
    };
  }

  /** Returns whether an item with this key can be a result, given a suitable value. */
  coversKey(key: Key): boolean {
    const [partition, sort] = splitKey(key);
    const tests: Record<Bound, (bound: Buffer) => boolean> = {
      prefix: (bound) => partition.subarray(0, bound.length).equals(bound),
      start: (bound) => partition.compare(bound) >= 0,
      end: (bound) => partition.compare(bound) < 0,
      within: (bound) => partition.equals(bound),
      sortPrefix: (bound) => sort.subarray(0, bound.length).equals(bound),
      sortStart: (bound) => sort.compare(bound) >= 0,
      sortEnd: (bound) => sort.compare(bound) < 0,
    };
    if (![...this.bounds].every(([name, bound]) => tests[name](bound))) return false;
    // Other scans may be of a hash-partitioned table, whose order the client does not know.
    const isSorted =
      this.isDescending ||
      (["within", "start", "end"] as const).some((name) => this.bounds.has(name));
    if (this.index !== undefined || !this.last || !isSorted) return true;
    const [lastPartition, lastSort] = this.last.keyBytes;
    const order = partition.compare(lastPartition) || sort.compare(lastSort);
    return this.isDescending ? order > 0 : order < 0;
  }

  /**
   * Returns whether an item can be a result.
   *
   * @param document its value with ExactNumbers, or undefined for bytes
   * @param fields those of the index
   */
  coversValue(document: unknown, fields: readonly string[]): boolean {
    const { where } = this.members;
    if (where && (document === undefined || !matches(where, document))) return false;
    if (this.index === undefined) return true;
    const written = this.entries(document, fields);
    if (!written) return false;
    const last = this.last && !this.isProjected && this.entries(this.last.value, fields);
    if (!last) return true;
    const [earlier, later] = this.isDescending ? [last, written] : [written, last];
    for (const [i, values] of earlier.entries()) {
      const [least, greatest] = [values[0] as Scalar, later[i]?.at(-1) as Scalar];
      if (isTruncated(least) && isTruncated(greatest)) break;
      if (compare(least, greatest) !== 0) return compare(least, greatest) < 0;
    }
    return true;
  }

  /** Returns the sorted values within the range of each field, or undefined if one has none. */
  private entries(document: unknown, fields: readonly string[]): Scalar[][] | undefined {
    const { equal = [], from, to } = this.members;
    const isWithin = (position: number, value: Scalar) => {
      if (position < equal.length) return compare(value, equal[position] as Scalar) === 0;
      if (position > equal.length || (from ?? to) === undefined) return true;
      return (
        haveSameType(value, from ?? to) &&
        (from === undefined || compare(value, from) >= 0) &&
        (to === undefined || compare(value, to) < 0)
      );
    };
    const entries = fields.map((field, position) =>
      indexValues(document, field.split("."))
        .filter((value) => isWithin(position, value))
        .sort(compare),
    );
    return entries.every((values) => values.length > 0) ? entries : undefined;
  }
}
