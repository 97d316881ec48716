// Pauses and iterators that end as soon as they are cancelled.
import { setTimeout } from "node:timers/promises";

/** Waits, or rejects with the signal's own reason, which Node.js would wrap in an AbortError. */
export async function sleep(ms: number, signal?: AbortSignal): Promise<void> {
  await setTimeout(ms, undefined, { signal }).catch(() => signal?.throwIfAborted());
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
  const abort = () => stop.abort(signal?.reason);
  let hasReturned = false;

  async function* elements(): AsyncGenerator<T> {
    signal?.throwIfAborted();
    signal?.addEventListener("abort", abort);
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
      signal?.removeEventListener("abort", abort);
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
