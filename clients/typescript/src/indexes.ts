// Requests that create indexes and follow their builds.
import { inspect } from "node:util";
import { sleep } from "./cancellation.js";
import { changeCatalog, tablePath } from "./catalog.js";
import { DuplicateValueError, RejectedError, UnknownOutcomeError } from "./errors.js";
import { type Key, type KeyJson, parseKey } from "./keys.js";
import { target } from "./ranges.js";
import { backoff, type Cluster, json } from "./retry.js";
import type { CallOptions, Numeric } from "./values.js";

export interface Index {
  name: string;
  /** Dotted paths, in sort order. */
  fields: string[];
  scope: "local" | "global";
  /** True for a synchronous index. Other indexes have none of the following properties. */
  synchronous?: boolean;
  unique?: boolean;
  /** Queries require "ready". */
  state?: "building" | "conflicts" | "ready";
  /** The number of items that the build has processed. Only `waitForIndex` reports it. */
  indexed?: number;
  /** With `indexed`, an estimate of the completed share of the build. */
  percent?: number;
}

export interface IndexOptions extends CallOptions {
  /** A query of a local index, the default, reads every partition. A global index lags briefly. */
  scope?: "local" | "global";
  /** Creates a global index that is updated in the same commit as its documents. */
  synchronous?: boolean;
  /** Creates a synchronous index that rejects duplicates with a DuplicateValueError. */
  unique?: boolean;
  /** Accepts an existing index of this name if it has the same definition. */
  existOk?: boolean;
  /** Unless this is false, creating a synchronous index ends with `waitForIndex`. */
  wait?: boolean;
}

export interface IndexWaitOptions extends CallOptions {
  /** Receives the index at least once, and about twice a second during a long build. */
  onProgress?: (index: Index) => void;
}

/** Documents that prevent a synchronous index from becoming ready. */
export interface Duplicate {
  /** The value of each indexed field, which all of the documents have. */
  values: (string | Numeric | boolean)[];
  keys: Key[];
  /** Whether more documents have these values than the 100 in `keys`. */
  moreKeys: boolean;
  /** Whether the documents are instead too large for the index. `values` is then empty. */
  oversized: boolean;
}

type DuplicatesJson = {
  duplicates: (Omit<Duplicate, "keys"> & { keys: KeyJson[] })[];
  token: string | null;
};

export function indexPath(table: string, name: string): string {
  return `${tablePath(table)}/indexes/${encodeURIComponent(name)}`;
}

function definition({ fields, scope, synchronous, unique }: Index): string {
  return `${unique ? "unique" : synchronous ? "synchronous" : scope} on ${JSON.stringify(fields)}`;
}

/** The indexes of one table. */
export class Indexes {
  constructor(
    private readonly cluster: Cluster,
    private readonly table: string,
    private readonly signal?: AbortSignal,
  ) {}

  async list(): Promise<Index[]> {
    return json<{ indexes: Index[] }>(await this.get(`${tablePath(this.table)}/indexes`)).indexes;
  }

  async describe(name: string): Promise<Index> {
    return json<Index>(await this.get(indexPath(this.table, name)));
  }

  async create(name: string, fields: string[], options: IndexOptions): Promise<void> {
    const unique = options.unique ? true : undefined;
    const synchronous = options.synchronous ? true : unique;
    const { scope = synchronous ? "global" : "local", existOk = false, wait = true } = options;
    if (synchronous && scope !== "global") {
      throw new TypeError("a synchronous or unique index is global; omit scope");
    }
    const index = { name, fields, scope, synchronous, unique };
    while (!(existOk && (await this.exists(index)))) if (await this.add(index, existOk)) break;
    if (!synchronous || !wait) return;
    await this.waitFor(name).catch((cause: unknown) => {
      if (cause instanceof DuplicateValueError) throw cause;
      const message = `index ${name} was created, but may not be ready: ${String(cause)}`;
      throw Object.assign(new UnknownOutcomeError(message, "unknown_outcome"), { cause });
    });
  }

  async waitFor(name: string, onProgress?: (index: Index) => void): Promise<void> {
    for (let polls = 0; ; polls++) {
      const index = await this.describe(name);
      const { state = "ready" } = index;
      onProgress?.(index);
      if (state === "ready") return;
      // After the last repair, the state remains until the build checks the index again.
      const [first] = state === "conflicts" ? await this.duplicates(name, 1) : [];
      if (first) {
        const problem = first.oversized ? "are too large for it" : "have the same values";
        const keys = inspect(first.keys.slice(0, 2), { breakLength: Infinity });
        const message =
          `index ${name} of table ${this.table} is not ready: documents ${problem},` +
          ` such as ${keys}; repair those that indexDuplicates lists`;
        throw new DuplicateValueError(message, "duplicate_value", { index: name }).about(
          this.table,
        );
      }
      await sleep(backoff(polls + 2), this.signal);
    }
  }

  async duplicates(name: string, limit = Infinity): Promise<Duplicate[]> {
    if (!(limit >= 1)) throw new TypeError(`limit must be positive, not ${limit}`);
    const found: Duplicate[] = [];
    let token: string | undefined;
    do {
      const response = await this.cluster.send({
        method: "GET",
        path: target(`${indexPath(this.table, name)}/duplicates`, { token }),
        headers: {},
        signal: this.signal,
        // One duplicate takes many round trips.
        attemptTimeoutMs: this.cluster.timeoutMs,
      });
      const page = json<DuplicatesJson>(response, this.cluster.format);
      found.push(...page.duplicates.map((each) => ({ ...each, keys: each.keys.map(parseKey) })));
      token = page.token ?? undefined;
    } while (token !== undefined && found.length < limit);
    return found.slice(0, limit);
  }

  private get(path: string) {
    return this.cluster.send({ method: "GET", path, headers: {}, signal: this.signal });
  }

  /** Unlike an attempt to create the index, this needs no administrator. */
  private async exists(wanted: Index): Promise<boolean> {
    const found = (await this.list()).find((each) => each.name === wanted.name);
    if (!found || definition(found) === definition(wanted)) return found !== undefined;
    const message = `index ${found.name} of table ${this.table} exists, and is ${definition(found)}`;
    throw new RejectedError(`${message}; drop it or use another name`, "index_exists");
  }

  /** Returns false if the name is in use and `existOk` is set. */
  private async add(index: Index, existOk: boolean): Promise<boolean> {
    const path = target(`${tablePath(this.table)}/indexes`, {
      waitMillis: index.synchronous ? 0 : undefined,
    });
    const acceptedCode = existOk ? "index_exists" : undefined;
    const request = { method: "POST", path, signal: this.signal, acceptedCode, startsJob: true };
    try {
      return await changeCatalog(this.cluster, request, index);
    } catch (error) {
      // The index exists, and its build has already found conflicts.
      if (error instanceof DuplicateValueError) return true;
      throw error;
    }
  }
}
