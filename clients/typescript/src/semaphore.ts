import { abortable } from "./cancellation.js";

/** Limits the number of tasks in progress. The others start in arrival order. */
export class Semaphore {
  private arriving: (() => void)[] = [];
  private leaving: (() => void)[] = [];

  constructor(private permits: number) {}

  /** Runs a task, unless the signal aborts while it waits for its turn. */
  async run<T>(task: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    if (this.permits > 0) this.permits--;
    else {
      const turn = new Promise<void>((start) => this.arriving.push(start));
      await abortable(turn, signal).catch((reason: unknown) => {
        void turn.then(() => this.release());
        throw reason;
      });
    }
    try {
      return await task();
    } finally {
      this.release();
    }
  }

  private release(): void {
    // Array.shift takes linear time on long arrays.
    if (this.leaving.length === 0 && this.arriving.length > 0) {
      [this.leaving, this.arriving] = [this.arriving.reverse(), this.leaving];
    }
    const next = this.leaving.pop();
    if (next) next();
    else this.permits++;
  }
}
