import { onAbort, sleep } from "./cancellation.js";
import type { Client } from "./client.js";
import { ConsumerRun, isTransient } from "./consumer-run.js";
import type { Lock } from "./lock.js";
import { startOf, tableOf } from "./position.js";
import type { Cluster } from "./retry.js";
import { POSITIONS_TABLE, SavedPositions } from "./saved-positions.js";
import type { Table } from "./table.js";
import { type CallOptions, type ChangeEvent, checkOptions } from "./values.js";

export interface ConsumerOptions {
  /** Where to begin without a saved position: "start" (the default), "now" or a position. */
  start?: string;
  /** The time after which others take over from an unresponsive process. The default is 10,000. */
  leaseMs?: number;
}

export interface ConsumedChange<T> extends ChangeEvent<T> {
  /** The lock on the change's partition, for `fencedBy`. A copy of the event does not have it. */
  readonly lock: Lock;
}

const RETRY_PAUSE_MS = 250;

/**
 * A member of a consumer group. Consumers with the same name, in any processes and languages,
 * divide the partitions of a table among themselves, and take over from one that stops.
 *
 * Delivery is at least once, and in order for each key. Positions are saved in the table
 * `consumers` twice a second and when a consumer stops; `gamut status` reports their lag.
 */
export class Consumer {
  private readonly start: string;
  private readonly leaseMs?: number;

  /** @internal */
  constructor(
    readonly name: string,
    private readonly client: Client,
    private readonly cluster: Cluster,
    options: ConsumerOptions,
  ) {
    const { start = "start", ...others } = options;
    checkOptions(others, ["start", "leaseMs"]);
    if (typeof name !== "string" || !name) throw new TypeError("a consumer must have a name");
    this.start = start;
    this.leaseMs = options.leaseMs;
    tableOf(this.start); // Rejects an invalid position.
  }

  /**
   * Passes each change to `handler` until the signal aborts, and then resolves. The changes of one
   * partition are handled one at a time, and different partitions concurrently.
   *
   * If the handler fails, the change is retried after a backoff. After a SiblingsError, the
   * partition continues instead, but its saved position stays before the change until a later
   * change of the key has been handled. While the cluster is unavailable, the consumer waits.
   *
   * When the consumer stops, handlers get five seconds to finish. Then `change.lock.signal` aborts,
   * and their changes are left to the next run.
   *
   * Rejects with a ChangesGoneError if unprocessed changes are no longer retained, and with another
   * error if the client is closed, the table does not exist or a privilege is missing.
   */
  async run<T>(
    table: Table<T>,
    handler: (change: ConsumedChange<T>) => unknown,
    options: CallOptions = {},
  ): Promise<void> {
    checkOptions(options, ["signal"]);
    if (typeof handler !== "function") throw new TypeError("the handler must be a function");
    this.cluster.checkOpen();
    const stop = new AbortController();
    const forget = onAbort(options.signal, () => stop.abort());
    const running = this.runStages(this.client.table<T>(table.name), handler, stop.signal);
    let stopError: Error | undefined;
    const stopFromClient = async (error?: Error) => {
      stopError ??= error;
      stop.abort();
      await running.catch(() => undefined);
    };
    this.cluster.consumers.add(stopFromClient);
    try {
      await running;
    } catch (error) {
      if (error !== stop.signal.reason && !(stop.signal.aborted && isTransient(error))) throw error;
    } finally {
      forget();
      this.cluster.consumers.delete(stopFromClient);
    }
    if (stopError && !options.signal?.aborted) throw stopError;
  }

  /**
   * Sets the saved position, to process changes again or to resume after a ChangesGoneError. Call
   * it only while no consumer with this name is running. A position from a consumer's change or
   * error covers one partition; the others retain their saved positions.
   */
  async restart<T>(table: Table<T>, position: string, options: CallOptions = {}): Promise<void> {
    checkOptions(options, ["signal"]);
    tableOf(position); // Rejects an invalid position.
    await (await this.positions(table.name, options.signal)).restart(position);
  }

  private async runStages<T>(
    table: Table<T>,
    handler: (change: ConsumedChange<T>) => unknown,
    signal: AbortSignal,
  ): Promise<never> {
    const { name, leaseMs, cluster } = this;
    const positions = await this.persist(() => this.positions(table.name, signal), signal);
    for (let { start } = this; ;) {
      const stage = await this.persist(() => positions.stage(start), signal);
      if (stage.partitionCount === 0) {
        start = startOf(stage.id); // A later "now" would skip the first changes.
        await sleep(RETRY_PAUSE_MS, signal);
      } else {
        const task = { name, leaseMs, cluster, table, handler, positions, stage };
        await new ConsumerRun(task).run(signal);
      }
      signal.throwIfAborted();
    }
  }

  private async positions(table: string, signal?: AbortSignal): Promise<SavedPositions> {
    const store = await this.client.createTable<Buffer>(POSITIONS_TABLE, { existOk: true, signal });
    return new SavedPositions(store, this.name, this.client.table(table), signal);
  }

  /** Retries a call for as long as the cluster is unavailable. */
  private async persist<R>(call: () => Promise<R>, signal: AbortSignal): Promise<R> {
    for (let isReported = false; ; isReported = true) {
      try {
        return await call();
      } catch (error) {
        if (!isTransient(error) || signal.aborted) throw error;
        const message = `consumer ${this.name} is waiting for the cluster: ${String(error)}`;
        if (!isReported) this.cluster.log.warn(message);
      }
      await sleep(RETRY_PAUSE_MS, signal);
    }
  }
}
