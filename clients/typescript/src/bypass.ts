// Detects calls inside a transaction's function that do not belong to the transaction.
import { AsyncLocalStorage } from "node:async_hooks";
import { RejectedError } from "./errors.js";
import type { Cluster } from "./retry.js";

interface Run {
  cluster: Cluster;
  /** Timers and promises inherit their context, and can outlive the function that created them. */
  isActive: boolean;
}

const runs = new AsyncLocalStorage<Run[]>();
const reported = new Set<string>();

/** Runs a transaction's function, and marks all the work that it starts until it has settled. */
export async function running<R>(cluster: Cluster, body: () => R | Promise<R>): Promise<R> {
  const run = { cluster, isActive: true };
  const outer = runs.getStore()?.filter((each) => each.isActive) ?? [];
  try {
    return await runs.run([run, ...outer], body);
  } finally {
    run.isActive = false;
  }
}

/**
 * Reports a call if the function of one of this client's transactions makes it. The public method
 * must call this directly, before its first `await`.
 */
export function checkBypass(cluster: Cluster, method: string): void {
  if (!runs.getStore()?.some((run) => run.isActive && run.cluster === cluster)) return;
  const trace: { stack?: unknown } = {};
  Error.captureStackTrace(trace, checkBypass);
  const site = String(trace.stack).split("\n")[2]?.trim() ?? "at an unknown location";
  const message =
    `${method} ${site} is called inside a transaction's function, but is not part of the` +
    " transaction; use the transaction's methods, or move the call out of the function";
  if (cluster.strictTransactions) throw new RejectedError(message, "invalid_request");
  if (!reported.has(message)) cluster.log.warn(message);
  reported.add(message);
}
