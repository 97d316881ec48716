import { setTimeout as sleep } from "node:timers/promises";
import { isGeneratorObject } from "node:util/types";
import { isClientIterator } from "./cancellation.js";
import { hasCode, UnavailableError } from "./errors.js";
import { type ConnectOptions, Pool } from "./http.js";
import { stringify } from "./json.js";
import { Lock, type LockOptions } from "./lock.js";
import { backoff, Cluster, Session } from "./retry.js";
import { Table } from "./table.js";
import { Transaction } from "./transaction.js";
import { checkOptions } from "./values.js";

/** Options of `gamut table create` in camel case, such as `strategy` and `readQuorum`. */
export interface TableOptions {
  /** Returns an existing table unchanged, whatever its options are. */
  existOk?: boolean;
  [option: string]: unknown;
}

/**
 * Returns a client that fails over between nodes, given as HOST:PORT of their HTTP ports.
 * Connections are opened on demand, so the first call reports an unreachable cluster.
 */
export function connect(
  addresses: string | readonly string[],
  options: ConnectOptions = {},
): Client {
  checkOptions(options, ["credentials", "token", "timeoutMs", "attemptTimeoutMs"]);
  return new Client(new Cluster(new Pool(addresses, options), options));
}

/**
 * Rejects the result of a generator function, whose code would run only after its transaction or
 * lock has ended. A promise of a generator, or a scan, is the result of a function that has run.
 */
function executed<R>(result: R): R {
  if (!isGeneratorObject(result) || isClientIterator(result)) return result;
  throw new TypeError("the function returned a generator; complete its work before it returns");
}

/** A client of a cluster. An application needs only one. */
export class Client {
  /** @internal */
  constructor(
    private readonly cluster: Cluster,
    private readonly currentSession?: Session,
  ) {}

  /** Returns a handle for a table, without checking that it exists. */
  table<T = unknown>(name: string): Table<T> {
    return new Table(name, this.cluster, this.currentSession);
  }

  async createTable<T = unknown>(name: string, options: TableOptions = {}): Promise<Table<T>> {
    const { existOk = false, ...definition } = options;
    if (existOk && (await this.exists(name))) return this.table(name);
    const timeoutMs = Math.max(15_000, this.cluster.timeoutMs);
    const body = stringify({ ...definition, name });
    try {
      await this.cluster.send({
        method: "POST",
        path: "/v1/tables",
        headers: {},
        body,
        isWrite: !existOk,
        timeoutMs,
        attemptTimeoutMs: timeoutMs,
      });
    } catch (error) {
      if (!(existOk && hasCode(error, "table_exists"))) throw error;
    }
    return this.table(name);
  }

  /** Unlike an attempt to create the table, this needs no administrator. */
  private async exists(name: string): Promise<boolean> {
    try {
      await this.cluster.send({
        method: "GET",
        path: `/v1/tables/${encodeURIComponent(name)}`,
        headers: {},
      });
      return true;
    } catch (error) {
      if (hasCode(error, "no_such_table")) return false;
      throw error;
    }
  }

  /** Returns a view of this client whose calls read their own writes on any node. */
  session(token?: string): Client {
    return new Client(this.cluster, new Session(token || "new"));
  }

  /** The token with which another process resumes this session; undefined outside a session. */
  get sessionToken(): string | undefined {
    return this.currentSession?.token;
  }

  /**
   * Runs `body` in a serializable transaction, and returns its result. After a conflict, `body`
   * runs again, so it should have no other side effects.
   *
   * Reads are validated at the end, so a run that is about to be repeated can see items from
   * different times. If `body` fails after reading several items and one of them has changed, it
   * runs again; otherwise, the caller receives its error. A condition that is not satisfied fails
   * the transaction once the reads are known to be unchanged. A commit that an unavailable
   * partition aborts is retried.
   *
   * Scans and queries are not part of the transaction, and neither are calls on a table.
   */
  async transaction<R>(body: (tx: Transaction) => R | Promise<R>): Promise<R> {
    const deadline = performance.now() + this.cluster.timeoutMs;
    for (let failures = 0; ; failures++) {
      this.cluster.checkOpen();
      const transaction = new Transaction(this.cluster, this.currentSession);
      let finished: { result: R } | undefined;
      try {
        finished = { result: await executed(body(transaction)) };
      } catch (error) {
        if (!(await transaction.runsAgain(error))) throw error;
      }
      if (finished && (await transaction.commit())) return finished.result;
      const pause = backoff(failures);
      if (performance.now() + pause > deadline) {
        const message =
          "every attempt was aborted by concurrent writes or an unavailable partition";
        throw new UnavailableError(message, "transaction_conflict");
      }
      await sleep(pause);
    }
  }

  /** Acquires a lock, which the caller must release. See `withLock`. */
  async lock(name: string, options: LockOptions = {}): Promise<Lock> {
    checkOptions(options, ["leaseMs", "waitMs", "owner", "signal"]);
    return await new Lock(name, this.cluster, options).acquire();
  }

  /**
   * Runs `body` under a lock. Rejects with a LockHeldError if the wait times out, and with a
   * LockLostError if the lock was lost. Blocking the event loop delays renewals.
   */
  async withLock<R>(
    name: string,
    body: (lock: Lock) => R | Promise<R>,
    options: LockOptions = {},
  ): Promise<R> {
    const lock = await this.lock(name, options);
    try {
      const result = await executed(body(lock));
      if (!lock.isHeld) throw lock.lostError();
      return result;
    } finally {
      await lock.release();
    }
  }

  /**
   * Releases this client's locks and closes its connections, which ends the calls in progress.
   * Closing a session has no effect.
   */
  async close(): Promise<void> {
    if (this.currentSession === undefined) await this.cluster.close();
  }
}
