// Requests that change tables and indexes.
import { hasCode, UnknownOutcomeError } from "./errors.js";
import { stringify } from "./json.js";
import type { Cluster, Request } from "./retry.js";
import type { CallOptions } from "./values.js";

/** Options of `gamut table create` in camel case, such as `strategy` and `readQuorum`. */
export interface TableOptions {
  /** Returns an existing table unchanged, and logs a warning if its options differ. */
  existOk?: boolean;
  signal?: AbortSignal;
  /** The site in which the table's leaders are whenever it is available, or `none`. */
  home?: string | undefined;
  /** `lease` serves linearizable reads without a round trip, and assumes bounded clock drift. */
  reads?: "quorum" | "lease" | undefined;
  /** The values that the change feed stores with each write. */
  changeValues?: "old-and-new" | "new" | undefined;
  [option: string]: unknown;
}

export interface TableInfo {
  name: string;
  /** The fields with which the HTTP API describes it, such as `strategy` and `ttlMillis`. */
  options: Record<string, unknown>;
}

export interface DropOptions extends CallOptions {
  /** Succeeds if there is nothing to drop. */
  missingOk?: boolean;
}

const TIMEOUT_MIN_MS = 15_000;
const DEFAULTS: Record<string, unknown> = {
  ttl: "never",
  changes: "never",
  maxValueSize: "1MiB",
  whenOverloaded: "none",
  defaultLevel: "table",
  changeValues: "old-and-new",
  home: "none",
  reads: "quorum",
  sloppy: false,
  conditionalOnly: false,
};
const UNITS: Record<string, number> = {
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
  kib: 1 << 10,
  mib: 1 << 20,
};
const SYNONYMS: Record<string, string> = { refuse: "reject", "go-on": "continue" };

export function tablePath(name: string): string {
  return `/v1/tables/${encodeURIComponent(name)}`;
}

/** Changes the catalog. Returns false if the node rejected the change with `acceptedCode`. */
export async function changeCatalog(
  cluster: Cluster,
  request: Pick<
    Request,
    "method" | "path" | "signal" | "acceptedCode" | "isWrite" | "isOnce" | "startsJob"
  >,
  body?: object,
): Promise<boolean> {
  const timeoutMs = Math.max(TIMEOUT_MIN_MS, cluster.timeoutMs);
  const response = await cluster.send({
    isWrite: true,
    ...request,
    headers: {},
    body: body && stringify(body),
    timeoutMs,
    attemptTimeoutMs: timeoutMs,
  });
  return response.status < 300;
}

/** Drops a table or index. A lost attempt is not retried, because the name may be in use again. */
export async function drop(
  cluster: Cluster,
  path: string,
  missingCode: string,
  { missingOk, signal }: DropOptions,
): Promise<void> {
  const acceptedCode = missingOk ? missingCode : undefined;
  try {
    await changeCatalog(cluster, { method: "DELETE", path, signal, acceptedCode, isOnce: true });
  } catch (error) {
    if (!(missingOk && error instanceof UnknownOutcomeError)) throw error;
    const isMissing = await cluster.send({ method: "GET", path, headers: {}, signal }).then(
      () => false,
      (failure) => hasCode(failure, missingCode),
    );
    if (!isMissing) throw error;
  }
}

/** Describes each of the wanted options that an existing table does not have. */
export function differences(
  wanted: Record<string, unknown>,
  table: Record<string, unknown>,
): string[] {
  return Object.entries(wanted).flatMap(([name, value]) => {
    const millis = table[`${name}Millis`] as number | undefined;
    const actual = millis === undefined ? (table[name] ?? DEFAULTS[name]) : `${millis}ms`;
    if (value === undefined || value === null || actual === undefined) return [];
    const [has, wants] = [stringify(actual), stringify(value)];
    return normalize(has) === normalize(wants) ? [] : [`${name} is ${has} instead of ${wants}`];
  });
}

/** Returns the same text for all spellings of a value, and all orders of a list. */
function normalize(json: string): string {
  const words = json
    .replace(/["\s[\]]/g, "")
    .replace(/(\d+(?:\.\d+)?)([a-z]+)/gi, (all, count: string, unit: string) => {
      const factor = UNITS[unit.toLowerCase()];
      return factor === undefined ? all : String(Number(count) * factor);
    })
    .split(",");
  return words
    .map((word) => SYNONYMS[word] ?? word)
    .sort()
    .join();
}
