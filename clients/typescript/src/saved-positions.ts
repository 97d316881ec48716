// The positions of a consumer, in the form that all clients and `gamut status` read.
//
// Under the consumer's name, the table `consumers` has a position for each partition, with the sort
// key TABLE/NUMBER. After an online migration, a consumer reads all partitions of the replaced
// table to their ends before it starts on the new ones, which preserves the order of each key. A
// finished partition has a position of the next table. TABLE/table records which one is being read.
import { ChangesGoneError, ConditionError, hasCode } from "./errors.js";
import type { Lock } from "./lock.js";
import { isRelative, parsePosition, positionText, startOf, tableOf } from "./position.js";
import type { Table } from "./table.js";

export const POSITIONS_TABLE = "consumers";

const CURRENT = "table";
const NO_SUCH_PARTITION = 2 ** 31 - 1;

/** One of the successive tables that have had a name. */
interface Generation {
  id: number;
  /** Zero for a range-partitioned table that has not been split yet. */
  partitionCount: number;
}

/** The table that a consumer reads at present. */
export interface Stage extends Generation {
  /** The position of the partitions that have no saved position in this table. */
  start: string;
}

/** Returns whether a position is after all changes of a table, which has thus been replaced. */
export function isPast(position: string, { id }: { id: number }): boolean {
  return tableOf(position) > id;
}

/** Returns whether a position is the same for all partitions. */
function isWhole(position: string): boolean {
  return isRelative(position) || parsePosition(position).partitions.length === 0;
}

export class SavedPositions {
  constructor(
    private readonly store: Table<Buffer>,
    private readonly consumer: string,
    private readonly table: Table,
    private readonly signal?: AbortSignal,
  ) {}

  /** Finds the table in which the consumer continues. `first` applies if it has read none. */
  async stage(first: string): Promise<Stage> {
    const saved = await this.all();
    const tables = [...saved.values()].map(tableOf).filter((id) => id > 0);
    const noted = saved.get(CURRENT);
    if (tables.length === 0) {
      // A restart saves "start" for every partition, and in release 0.5.0 also "now".
      return { ...(await this.generation(saved.get("0") ?? first)), start: first };
    }
    const resumed = noted ?? startOf(Math.min(...tables));
    const generation = await this.generation(resumed);
    const isFirst = noted === undefined && (await this.find(first))?.id === generation.id;
    return { ...generation, start: isFirst ? first : resumed };
  }

  /** Returns where a partition continues. A position of an earlier table is ignored. */
  async start(stage: Stage, partition: number): Promise<string> {
    const saved = await this.get(partition);
    return saved && (isRelative(saved) || tableOf(saved) >= stage.id) ? saved : stage.start;
  }

  async save(
    stage: Stage,
    partition: number,
    position: string,
    lock: Lock,
    signal: AbortSignal,
  ): Promise<void> {
    if (isPast(position, stage)) await this.advance(stage.id, signal);
    await this.store.put(this.key(partition), Buffer.from(position), { fencedBy: lock, signal });
  }

  /** Returns whether the consumers have read all of a table, and continue in its successor. */
  async isOver(stage: Stage): Promise<boolean> {
    const noted = await this.get(CURRENT);
    if (noted === undefined || tableOf(noted) !== stage.id) return isPast(noted ?? "now", stage);
    const saved = await this.all();
    const tables = Array.from({ length: stage.partitionCount }, (_, i) =>
      tableOf(saved.get(String(i)) ?? "start"),
    );
    const next = Math.min(...tables);
    if (next > stage.id) await this.advance(next, this.signal);
    return next > stage.id;
  }

  async restart(position: string): Promise<void> {
    const { signal } = this;
    const generation = await this.find(position);
    if (generation === undefined) {
      throw new TypeError(
        `the position does not belong to ${this.table.name};` +
          " it is from another table, or from an earlier table with the same name",
      );
    }
    const parts = await this.divide(position, generation);
    if (parts.some(([, part]) => isPast(part, generation))) {
      return await this.restart(position); // A migration has just replaced the table.
    }
    const put = (name: string | number, text: string) =>
      this.store.put(this.key(name), Buffer.from(text), { signal });
    const saved = await this.all();
    const others = [...saved].filter(([, each]) => ![0, generation.id].includes(tableOf(each)));
    const [oldest, newest] = [await this.generation("start"), await this.generation("now")];
    const isUnsplit = generation.partitionCount === 0;
    if (saved.has(CURRENT) || others.length > 0 || oldest.id !== newest.id || isUnsplit) {
      for (const [name, each] of isWhole(position) ? saved : others) {
        if (isWhole(position) || !(await this.find(each)))
          await this.store.delete(this.key(name), { signal });
      }
      await put(CURRENT, startOf(generation.id));
    }
    for (const [partition, part] of parts) await put(partition, part);
  }

  /** Returns what to save for each partition that a position covers. */
  private async divide(position: string, generation: Generation): Promise<[number, string][]> {
    const parts: [number, string][] = [];
    for (let partition = 0; partition < generation.partitionCount; partition++) {
      let part: string | undefined = position;
      // If "now" were saved, it would skip the changes before the next run.
      if (position === "now") {
        const { signal } = this;
        part = (await this.table.readChanges(position, { partition, signal })).position;
      } else if (!isWhole(position)) part = await this.restrict(position, generation, partition);
      if (part !== undefined) parts.push([partition, part]);
    }
    return parts;
  }

  /** Returns the part of a position that belongs to a partition, if it has one. */
  private async restrict(
    position: string,
    generation: Generation,
    partition: number,
  ): Promise<string | undefined> {
    const own = await this.positionIn(startOf(generation.id), partition);
    const id = own && parsePosition(own).partitions.find(([each]) => each > 0)?.[0];
    const { table, partitions } = parsePosition(position);
    if (!partitions.some(([each]) => each === id)) return undefined;
    return positionText({ table, partitions: partitions.filter(([each]) => !each || each === id) });
  }

  /** Records which table is being read, unless a later one is. */
  private async advance(id: number, signal?: AbortSignal): Promise<void> {
    for (;;) {
      const noted = await this.store.get(this.key(CURRENT), { signal });
      if (noted && tableOf(noted.value.toString()) >= id) return;
      const options = noted ? { ifVersion: noted.version, signal } : { ifAbsent: true, signal };
      try {
        await this.store.put(this.key(CURRENT), Buffer.from(startOf(id)), options);
        return;
      } catch (error) {
        if (!(error instanceof ConditionError)) throw error;
      }
    }
  }

  /** Returns the table of a position, or undefined if it is gone or has another name. */
  private async find(position: string): Promise<Generation | undefined> {
    try {
      return await this.generation(position);
    } catch (error) {
      const isForeign = hasCode(error, "invalid_request") && !isRelative(position);
      if (isForeign || error instanceof ChangesGoneError) return undefined;
      throw error;
    }
  }

  private async generation(position: string): Promise<Generation> {
    const id = isRelative(position) ? await this.resolve(position) : tableOf(position);
    return { id, partitionCount: await this.partitionCount(startOf(id)) };
  }

  /** Returns the ID of the table in which "start" or "now" is. */
  private async resolve(position: string): Promise<number> {
    for (let [partition, count] = [0, 1]; ;) {
      try {
        const page = await this.table.readChanges(position, { partition, signal: this.signal });
        return tableOf(page.position);
      } catch (error) {
        // This partition of a replaced table has no changes. If none has any, the table is skipped.
        if (!(error instanceof ChangesGoneError) || isRelative(error.position)) throw error;
        if (partition === 0) count = await this.partitionCount(position);
        if (++partition >= count) return tableOf(error.position);
      }
    }
  }

  /** Returns a position in a partition, or undefined if it is empty and has been replaced. */
  private async positionIn(start: string, partition: number): Promise<string | undefined> {
    try {
      return (await this.table.readChanges(start, { partition, signal: this.signal })).position;
    } catch (error) {
      if (error instanceof ChangesGoneError) return undefined;
      throw error;
    }
  }

  /** Only this error reports the number of partitions of a table that has been replaced. */
  private async partitionCount(position: string): Promise<number> {
    try {
      await this.table.readChanges(position, { partition: NO_SUCH_PARTITION, signal: this.signal });
      return 0;
    } catch (error) {
      const count = hasCode(error, "invalid_request") && /: it has (\d+)/.exec(String(error))?.[1];
      if (!count) throw error;
      return Number(count);
    }
  }

  private key(name: string | number): [string, string] {
    return [this.consumer, `${this.table.name}/${name}`];
  }

  private async get(name: string | number): Promise<string | undefined> {
    return (await this.store.get(this.key(name), { signal: this.signal }))?.value.toString();
  }

  private async all(): Promise<Map<string, string>> {
    const [within, sortPrefix] = this.key("");
    const all = new Map<string, string>();
    for await (const item of this.store.scan({ within, sortPrefix, signal: this.signal })) {
      all.set(item.keyBytes[1].toString().slice(sortPrefix.length), item.value.toString());
    }
    return all;
  }
}
