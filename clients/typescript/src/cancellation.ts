// Pauses and iterators that end as soon as they are cancelled.
import { clearTimeout, setTimeout } from "node:timers";

const callbacks = new WeakMap<AbortSignal, Set<() => void>>();

/**
 * Calls a function when a signal aborts, or immediately if it has. Returns a function that cancels
 * this. All callbacks of a signal share one listener, because Node.js warns about more than ten.
 */
export function onAbort(signal: AbortSignal | undefined, callback: () => void): () => void {
  if (signal?.aborted) callback();
  if (!signal || signal.aborted) return () => undefined;
  const all = callbacks.get(signal) ?? new Set();
  if (all.size === 0) signal.addEventListener("abort", runCallbacks);
  callbacks.set(signal, all.add(callback));
  return () => {
    if (all.delete(callback) && all.size === 0) signal.removeEventListener("abort", runCallbacks);
  };
}

function runCallbacks(this: AbortSignal): void {
  for (const callback of callbacks.get(this) ?? []) callback();
}

/** Waits for a promise, or rejects with the signal's reason. The work of the promise continues. */
export async function abortable<R>(promise: Promise<R>, signal?: AbortSignal): Promise<R> {
  if (!signal) return await promise;
  let forget: (() => void) | undefined;
  try {
    return await new Promise<R>((resolve, reject) => {
      promise.then(resolve, reject);
      forget = onAbort(signal, () => reject(signal.reason as Error));
    });
  } finally {
    forget?.();
  }
}

/** Waits, or rejects with the signal's reason. */
export async function sleep(ms: number, signal?: AbortSignal): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  const elapsed = new Promise((resolve) => (timer = setTimeout(resolve, ms)));
  await abortable(elapsed, signal).finally(() => clearTimeout(timer));
}

/** Returns the elements at a token, which is undefined at first, and the next token if any. */
type ReadPage<T> = (
  token: string | undefined,
  signal: AbortSignal,
) => Promise<{ items: T[]; token?: string }>;

const iterators = new WeakSet<object>();

/** Returns whether an object is the iterator of a scan, query or change feed. */
export function isClientIterator(value: object): boolean {
  return iterators.has(value);
}

/**
 * Iterates over pages. It delivers nothing, even from a page that it has fetched, after the signal
 * has aborted, the client was closed or `return` was called.
 */
export function iterate<T>(
  client: { checkOpen(): void },
  read: ReadPage<T>,
  signal?: AbortSignal,
): AsyncGenerator<T> {
  const stop = new AbortController();
  let hasReturned = false;

  async function* elements(): AsyncGenerator<T> {
    signal?.throwIfAborted();
    const forget = onAbort(signal, () => stop.abort(signal?.reason));
    try {
      let token: string | undefined;
      do {
        const page = await read(token, stop.signal);
        for (const each of page.items) {
          stop.signal.throwIfAborted();
          client.checkOpen();
          yield each;
        }
        token = page.token;
      } while (token !== undefined);
    } catch (error) {
      if (!hasReturned) throw error;
    } finally {
      forget();
    }
  }

  // A generator queues these calls behind a pending `next`, which on an idle feed never settles.
  const iterator = elements();
  const finish = iterator.return.bind(iterator);
  const fail = iterator.throw.bind(iterator);
  iterator.return = (value) => {
    hasReturned = true;
    stop.abort();
    return finish(value);
  };
  iterator.throw = (error) => {
    stop.abort(error);
    return fail(error);
  };
  iterators.add(iterator);
  return iterator;
}
