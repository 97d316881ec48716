import { randomUUID } from "node:crypto";
import { abortable, onAbort, sleep } from "./cancellation.js";
import type { ConsumedChange } from "./consumer.js";
import { ChangesGoneError, GamutError, hasCode, isRetryable, SiblingsError } from "./errors.js";
import { keyJson } from "./keys.js";
import { listLocks, Lock } from "./lock.js";
import { startOf, tableOf } from "./position.js";
import { Progress, SAVE_INTERVAL_MS } from "./progress.js";
import { type Cluster, SILENCE_MS } from "./retry.js";
import { isPast, type SavedPositions, type Stage } from "./saved-positions.js";
import type { Table } from "./table.js";
import type { ChangeEvent } from "./values.js";

const GRACE_MS = 5_000;
const LAST_SAVE_MS = 5_000;
const BALANCE_PAUSE_MS = 2_000;
const POLL_MS = 250;
const FAILURE_PAUSE_MIN_MS = 100;
const FAILURE_PAUSE_MAX_MS = 30_000;
const TRANSIENT = ["read_only", "fenced", "lock_held", "claim_gone"];

interface Task<T> {
  name: string;
  leaseMs?: number;
  cluster: Cluster;
  table: Table<T>;
  handler: (change: ConsumedChange<T>) => unknown;
  positions: SavedPositions;
  stage: Stage;
}

/** The ownership of one partition. */
interface Turn {
  partition: number;
  lock: Lock;
  progress: Progress;
  /** Aborts when the run ends, the lock is lost, or the partition is to go to another process. */
  signal: AbortSignal;
}

/** Returns whether a consumer can outlast an error. */
export function isTransient(error: unknown): boolean {
  return error instanceof GamutError && (isRetryable(error) || TRANSIENT.includes(error.code));
}

function isCausedBySiblings(error: unknown): boolean {
  for (let depth = 0; error instanceof Error && depth < 16; depth++, error = error.cause) {
    if (error instanceof SiblingsError) return true;
  }
  return false;
}

/** The work of one process on one table, until it stops or a migration has replaced the table. */
export class ConsumerRun<T> {
  private readonly owner = `consumer ${randomUUID()}`;
  private readonly lockPrefix: string;
  private readonly ended = new AbortController();
  /** Aborts when the handlers have used up their time to finish. */
  private readonly expired = new AbortController();
  /** For each partition that this process owns, the controller that ends the turn. */
  private readonly owned = new Map<number, AbortController>();
  /** The partitions of a replaced table that have been read to their ends. */
  private readonly finished = new Set<number>();
  private failure?: { error: unknown };
  private reportedAt = -Infinity;

  constructor(private readonly task: Task<T>) {
    this.lockPrefix = `consumer/${task.name}/${task.table.name}/`;
  }

  async run(signal: AbortSignal): Promise<void> {
    const forget = onAbort(signal, () => this.ended.abort());
    let grace: NodeJS.Timeout | undefined;
    onAbort(this.ended.signal, () => (grace = setTimeout(() => this.expired.abort(), GRACE_MS)));
    const { partitionCount } = this.task.stage;
    const steps = Array.from({ length: partitionCount }, (_, i) => () => this.work(i));
    steps.push(
      () => this.balance(),
      () => this.endIfOver(),
    );
    await Promise.all(steps.map((step) => this.repeat(step)));
    clearTimeout(grace);
    forget();
    if (this.failure) throw this.failure.error;
  }

  private async repeat(step: () => Promise<void>): Promise<void> {
    while (!this.ended.signal.aborted) {
      try {
        await step();
      } catch (error) {
        if (this.ended.signal.aborted) return;
        if (isTransient(error)) await this.pauseAfter(error, this.ended.signal);
        else {
          this.failure = { error };
          this.ended.abort();
        }
      }
    }
  }

  private async pauseAfter(error: unknown, signal: AbortSignal): Promise<void> {
    const isDue = performance.now() - this.reportedAt > FAILURE_PAUSE_MAX_MS;
    if (isDue && !hasCode(error, "lock_held")) {
      this.reportedAt = performance.now();
      this.warn(`is waiting for the cluster: ${String(error)}`);
    }
    await sleep(FAILURE_PAUSE_MIN_MS, signal).catch(() => undefined);
  }

  private warn(message: string): void {
    const { cluster, name, table } = this.task;
    cluster.log.warn(`consumer ${name} of table ${table.name} ${message}`);
  }

  private async endIfOver(): Promise<void> {
    const { signal } = this.ended;
    await sleep(this.finished.size > 0 ? POLL_MS : BALANCE_PAUSE_MS, signal);
    if (await abortable(this.task.positions.isOver(this.task.stage), signal)) this.ended.abort();
  }

  /** Hands over the partitions that exceed this process's share. */
  private async balance(): Promise<void> {
    await sleep(BALANCE_PAUSE_MS, this.ended.signal);
    const owners = new Set([this.owner]);
    for await (const lock of listLocks(this.task.cluster, this.lockPrefix, this.ended.signal)) {
      for (const { owner } of [...lock.holders, ...lock.waiters]) owners.add(owner);
    }
    const share = Math.ceil(this.task.stage.partitionCount / owners.size);
    const turns = [...this.owned.values()].filter((turn) => !turn.signal.aborted);
    for (const turn of turns.slice(share)) turn.abort();
  }

  /** Waits for a partition, and follows it until the turn ends. */
  private async work(partition: number): Promise<void> {
    const { signal } = this.ended;
    if (this.finished.has(partition)) return await sleep(BALANCE_PAUSE_MS, signal);
    const { cluster, leaseMs } = this.task;
    const options = { leaseMs, owner: this.owner, signal };
    const lock = await new Lock(this.lockPrefix + partition, cluster, options).acquire();
    const turn = new AbortController();
    const listeners = [signal, lock.signal].map((each) => onAbort(each, () => turn.abort()));
    this.owned.set(partition, turn);
    try {
      await this.follow(partition, lock, turn.signal);
    } finally {
      this.owned.delete(partition);
      for (const forget of listeners) forget();
      await (this.expired.signal.aborted ? lock.revoke() : lock.release());
    }
    // The process that waits for the partition gets it first.
    if (turn.signal.aborted && !lock.signal.aborted) await sleep(BALANCE_PAUSE_MS, signal);
  }

  private async follow(partition: number, lock: Lock, signal: AbortSignal): Promise<void> {
    const { positions, stage } = this.task;
    const start = await positions.start(stage, partition);
    if (isPast(start, stage)) return void this.finished.add(partition);
    const progress = new Progress(start, (position, saving) =>
      positions.save(stage, partition, position, lock, saving),
    );
    try {
      await this.deliver({ partition, lock, progress, signal }, start);
    } catch (error) {
      if (error instanceof ChangesGoneError && isPast(error.position, stage)) {
        progress.finish(error.position);
      } else if (!signal.aborted) throw error;
    } finally {
      try {
        if (lock.isHeld) await progress.save(AbortSignal.timeout(LAST_SAVE_MS));
      } catch (error) {
        this.warn(`could not save its position, so changes will be repeated: ${String(error)}`);
      }
    }
  }

  private async deliver(turn: Turn, position: string): Promise<void> {
    const { partition, lock, progress, signal } = turn;
    const { table, stage } = this.task;
    while (lock.isHeld) {
      const waitMs = position === "start" ? 0 : progress.isSaved ? SILENCE_MS : SAVE_INTERVAL_MS;
      // "start" refers to the oldest table of this name, which may precede that of the stage.
      if (position === "start") position = startOf(stage.id);
      const read = () => table.readChanges(position, { partition, waitMs, signal });
      const page = await this.persist(read, signal);
      if (position === "now" && isPast(page.position, stage)) {
        // The table was replaced before the first read, which has thus read its successor.
        return progress.finish(startOf(tableOf(page.position)));
      }
      // Changes that arrive with the response to "now" are concurrent with that moment.
      for (const change of position === "now" ? [] : page.changes) {
        await this.advance(turn, position);
        if (!(await this.handle(turn, change, position))) return;
        position = change.position;
      }
      await this.advance(turn, (position = page.position));
    }
  }

  private async advance({ progress, signal }: Turn, position: string): Promise<void> {
    progress.advanceTo(position);
    if (progress.isSaveDue) await this.persist(() => progress.save(signal), signal);
  }

  /** Retries a call during an outage, because starting the turn again would repeat changes. */
  private async persist<R>(call: () => Promise<R>, signal: AbortSignal): Promise<R> {
    for (;;) {
      try {
        return await call();
      } catch (error) {
        if (signal.aborted || !isTransient(error) || hasCode(error, "fenced")) throw error;
        await this.pauseAfter(error, signal);
      }
    }
  }

  /** Calls the handler until it succeeds. Returns false if the turn ends before that. */
  private async handle(turn: Turn, event: ChangeEvent<T>, before: string): Promise<boolean> {
    const { lock, progress, signal } = turn;
    const { handler } = this.task;
    const change = Object.defineProperty(event, "lock", { value: lock }) as ConsumedChange<T>;
    const key = JSON.stringify(keyJson(change.key));
    for (let pauseMs = FAILURE_PAUSE_MIN_MS; lock.isHeld && !signal.aborted; pauseMs *= 2) {
      try {
        await abortable(Promise.resolve(handler(change)), this.expired.signal);
        progress.resolve(key);
        return true;
      } catch (error) {
        if (this.expired.signal.aborted) return false;
        const isDeferred = isCausedBySiblings(error);
        const next = isDeferred
          ? "continues, but saves no later position until the siblings are merged"
          : "will retry it";
        const cause = (error as Error | undefined)?.stack ?? String(error);
        this.warn(`failed to handle a change to key '${String(change.key)}' and ${next}: ${cause}`);
        if (isDeferred) {
          progress.defer(key, before);
          return true;
        }
      }
      // The consumer's lag is measured from the saved position.
      await this.persist(() => progress.save(signal), signal);
      await sleep(Math.min(pauseMs, FAILURE_PAUSE_MAX_MS), signal);
    }
    return false;
  }
}
