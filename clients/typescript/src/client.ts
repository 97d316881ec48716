import { isGeneratorObject } from "node:util/types";
import type { ResultJson } from "./batches.js";
import { checkBypass, running } from "./bypass.js";
import { abortable, isClientIterator, sleep } from "./cancellation.js";
import {
  changeCatalog,
  differences,
  drop,
  type DropOptions,
  type TableInfo,
  type TableOptions,
  tablePath,
} from "./catalog.js";
import { Consumer, type ConsumerOptions } from "./consumer.js";
import { UnavailableError } from "./errors.js";
import { type ConnectOptions, Pool } from "./http.js";
import { type Key, keyJson, storedKey, type TypedKey } from "./keys.js";
import { Lock, type LockOptions } from "./lock.js";
import { backoff, Cluster, json, Session } from "./retry.js";
import { Table } from "./table.js";
import { Transaction } from "./transaction.js";
import { type CallOptions, checkOptions, type Item, parseItem } from "./values.js";

/**
 * Returns a client that fails over between nodes, given as HOST:PORT of their HTTP ports.
 * Connections are opened on demand, so the first call reports an unreachable cluster.
 */
export function connect(
  addresses: string | readonly string[],
  options: ConnectOptions = {},
): Client {
  checkOptions(options, [
    "credentials",
    "token",
    "timeoutMs",
    "attemptTimeoutMs",
    "logger",
    "integers",
    "fractions",
    "sortableTimes",
    "strictTransactions",
  ]);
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
    const { existOk = false, signal, ...definition } = options;
    const acceptedCode = existOk ? "table_exists" : undefined;
    const request = { method: "POST", path: "/v1/tables", signal, acceptedCode, isWrite: !existOk };
    while (!(existOk && (await this.exists(name, definition, signal)))) {
      if (await changeCatalog(this.cluster, request, { ...definition, name })) break;
    }
    return this.table(name);
  }

  /** Unlike an attempt to create the table, this needs no administrator. */
  private async exists(
    name: string,
    wanted: Record<string, unknown>,
    signal?: AbortSignal,
  ): Promise<boolean> {
    const request = { method: "GET", path: tablePath(name), headers: {}, signal };
    const response = await this.cluster.send({ ...request, acceptedCode: "no_such_table" });
    if (response.status !== 200) return false;
    const found = Object.keys(wanted).length > 0 ? differences(wanted, json(response)) : [];
    if (found.length > 0) {
      const remedy = "change it with alterTable or `gamut table alter`";
      this.cluster.log.warn(`table ${name} already exists, and ${found.join(", ")}; ${remedy}`);
    }
    return true;
  }

  async tables(options: CallOptions = {}): Promise<TableInfo[]> {
    checkOptions(options, ["signal"]);
    const request = { method: "GET", path: "/v1/tables", headers: {}, ...options };
    const { tables } = json<{ tables: { name: string }[] }>(await this.cluster.send(request));
    return tables.map(({ name, ...fields }) => ({ name, options: fields }));
  }

  /**
   * Changes options of a table atomically, such as `ttl` and `changes`. For those that need an
   * online migration, use `gamut table alter`.
   */
  async alterTable(name: string, options: CallOptions & Record<string, unknown>): Promise<void> {
    const { signal, ...changes } = options;
    // A retry could revert another client's later change.
    const request = { method: "PATCH", path: tablePath(name), signal, isOnce: true };
    await changeCatalog(this.cluster, request, changes);
  }

  /** Drops a table with its items and indexes. */
  async dropTable(name: string, options: DropOptions = {}): Promise<void> {
    checkOptions(options, ["missingOk", "signal"]);
    await drop(this.cluster, tablePath(name), "no_such_table", options);
  }

  /**
   * Reads 1 to 500 items at one point in time. Unlike a transaction, this does not conflict with
   * concurrent writes. The tables must support transactions.
   */
  async readAll<V extends unknown[]>(
    items: readonly [...{ [I in keyof V]: readonly [Table<V[I]>, TypedKey] }],
    options: CallOptions = {},
  ): Promise<{ [I in keyof V]: Item<V[I]> | undefined }> {
    checkOptions(options, ["signal"]);
    checkBypass(this.cluster, "Client.readAll");
    const keys = items.map(([, key]) => storedKey(key));
    const body = JSON.stringify({
      items: items.map(([{ name }, key]) => ({ table: name, ...keyJson(key) })),
    });
    const request = { method: "POST", path: "/v1/read-all", headers: {}, body, ...options };
    const response = await this.cluster.read({ ...request, session: this.currentSession });
    const { results } = json<{ results: ResultJson[] }>(response, this.cluster.format);
    const found = results.map((each, i) =>
      each.found ? parseItem(keys[i] as Key, each) : undefined,
    );
    return found as { [I in keyof V]: Item<V[I]> | undefined };
  }

  /** Returns a member of the consumer group with this name. It is not part of a session. */
  consumer(name: string, options: ConsumerOptions = {}): Consumer {
    return new Consumer(name, new Client(this.cluster), this.cluster, options);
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
   * A run with a scan or query is always validated. If that is not possible, the caller receives the
   * reason instead of the error of `body`.
   *
   * Calls on a table or on this client are not part of the transaction. Inside `body`, they log a
   * warning, or fail with the option `strictTransactions`. The signal ends the transaction's reads
   * and its commit, but does not interrupt `body`.
   */
  async transaction<R>(
    body: (tx: Transaction) => R | Promise<R>,
    options: CallOptions = {},
  ): Promise<R> {
    checkOptions(options, ["signal"]);
    const { signal } = options;
    checkBypass(this.cluster, "Client.transaction");
    const deadline = performance.now() + this.cluster.timeoutMs;
    for (let failures = 0; ; failures++) {
      signal?.throwIfAborted();
      this.cluster.checkOpen();
      const transaction = new Transaction(this.cluster, this.currentSession, signal);
      let finished: { result: R } | undefined;
      try {
        finished = { result: await running(this.cluster, () => executed(body(transaction))) };
      } catch (error) {
        if (!(await transaction.runsAgain(error))) throw error;
      }
      if (finished && (await transaction.commit())) return finished.result;
      const pause = backoff(failures);
      if (performance.now() + pause > deadline) {
        const message =
          "every attempt was aborted by concurrent writes or an unavailable partition";
        throw new UnavailableError(message, "transaction_conflict", { cause: "conflict" });
      }
      await sleep(pause, signal);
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
   * Stops this client's consumers, releases its locks and closes its connections, which ends the
   * calls in progress. If the signal aborts, this continues in the background. Closing a session
   * has no effect.
   */
  async close(options?: CallOptions): Promise<void> {
    if (this.currentSession === undefined) await abortable(this.cluster.close(), options?.signal);
  }
}
