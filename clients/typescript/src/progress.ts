import { isRelative } from "./position.js";

const DEFERRED_COUNT_MAX = 10_000;
export const SAVE_INTERVAL_MS = 500;

/** How far a consumer has handled the changes of one partition, and how much of that is saved. */
export class Progress {
  /** For each key with unhandled siblings, the position before them, oldest first. */
  private readonly deferred = new Map<string, string>();
  /** The position before the first change that did not fit into `deferred`. */
  private overflow?: string;
  private handled: string;
  private savedAt = performance.now();

  constructor(
    private saved: string,
    private readonly store: (position: string, signal: AbortSignal) => Promise<void>,
  ) {
    this.handled = saved;
  }

  /** Advances the position, but not beyond a deferred change. */
  advanceTo(position: string): void {
    const [oldest = this.overflow ?? position] = this.deferred.values();
    this.handled = oldest;
  }

  /** Leaves a change that the handler could not process to the partition's next owner. */
  defer(key: string, before: string): void {
    this.resolve(key);
    if (this.overflow !== undefined) return;
    if (this.deferred.size < DEFERRED_COUNT_MAX) this.deferred.set(key, before);
    else this.overflow = before;
  }

  /** Records that a later change of a key has replaced its deferred one. */
  resolve(key: string): void {
    this.deferred.delete(key);
  }

  /** Moves to the start of the next table, after the last change of a table that was replaced. */
  finish(position: string): void {
    this.handled = position;
  }

  get isSaved(): boolean {
    return this.handled === this.saved;
  }

  /** Whether to save now. "start" and "now" are replaced before their meanings change. */
  get isSaveDue(): boolean {
    return isRelative(this.saved) || performance.now() - this.savedAt >= SAVE_INTERVAL_MS;
  }

  async save(signal: AbortSignal): Promise<void> {
    const position = this.handled;
    if (this.isSaved) return;
    await this.store(position, signal);
    [this.saved, this.savedAt] = [position, performance.now()];
  }
}
