/** Limits the number of tasks in progress. The others start in arrival order. */
export class Semaphore {
  private arriving: (() => void)[] = [];
  private leaving: (() => void)[] = [];

  constructor(private permits: number) {}

  async run<T>(task: () => Promise<T>): Promise<T> {
    if (this.permits > 0) this.permits--;
    else await new Promise<void>((start) => this.arriving.push(start));
    try {
      return await task();
    } finally {
      // Array.shift takes linear time on long arrays.
      if (this.leaving.length === 0 && this.arriving.length > 0) {
        [this.leaving, this.arriving] = [this.arriving.reverse(), this.leaving];
      }
      const next = this.leaving.pop();
      if (next) next();
      else this.permits++;
    }
  }
}
