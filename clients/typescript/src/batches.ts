// Batches, which are divided into requests and retried item by item.
import {
  afterLostAttempt,
  type ErrorDetails,
  fromJson,
  GamutError,
  hasCode,
  isRetryable,
  RejectedError,
  UnknownOutcomeError,
} from "./errors.js";
import type { JsonOptions } from "./json.js";
import { json, type Request } from "./retry.js";
import type { ItemJson } from "./values.js";

export type ResultJson = ErrorDetails & ItemJson & { found?: boolean };
type Result = ResultJson | GamutError;
/** Sends one request with the given items, which are JSON, and returns a result for each. */
type SendPart = (items: string[]) => Promise<Result[]>;

const COUNT_MAX = 1_000;
// Half of what a node accepts, so that a request is unlikely to time out.
const BYTES_MAX = 4 << 20;

function partAt(items: string[], start: number): string[] {
  let [end, bytes] = [start, 0];
  for (; end < items.length && end - start < COUNT_MAX; end++) {
    bytes += Buffer.byteLength(items[end] as string);
    if (bytes > BYTES_MAX && end > start) break;
  }
  return items.slice(start, end);
}

/** Sends items in order. Once any item has a result, a failure becomes the result of the others. */
export async function inParts(items: string[], send: SendPart): Promise<Result[]> {
  const results: Result[] = [];
  while (results.length < items.length) {
    const part = partAt(items, results.length);
    try {
      results.push(...(await send(part)));
    } catch (error) {
      if (results.length === 0) throw error;
      const failure = asResult(error);
      const message = `not sent: an earlier part of the batch failed with: ${failure.message}`;
      const code = failure instanceof UnknownOutcomeError ? "unavailable" : failure.code;
      const unsent = new RejectedError(message, code);
      const end = results.length + part.length;
      return items.map((_, i) => results[i] ?? (i < end ? failure : unsent));
    }
  }
  return results;
}

/** Reads keys, and again those whose values did not fit in a response. */
export async function readInParts(keys: string[], send: SendPart): Promise<Result[]> {
  const results = await inParts(keys, send);
  for (let left = keys.length; ;) {
    const omitted = results.flatMap((each, i) => (hasCode(each, "limit_exceeded") ? [i] : []));
    if (omitted.length === 0 || omitted.length === left) return results;
    left = omitted.length;
    const again = omitted.map((i) => keys[i] as string);
    const found = await inParts(again, send).catch((error) => again.map(() => asResult(error)));
    omitted.forEach((index, i) => (results[index] = found[i] as Result));
  }
}

/** Any other error is the reason of a signal that has ended a request without effect. */
function asResult(error: unknown): GamutError {
  if (error instanceof GamutError) return error;
  return Object.assign(new RejectedError("the call was aborted", "unavailable"), { cause: error });
}

/** Repeats a request until each item has a conclusive result, and keeps the first of them. */
export async function settle(
  request: Request,
  count: number,
  format: JsonOptions,
  send: () => Promise<unknown>,
): Promise<Result[]> {
  const settled = new Map<number, Result>();
  request.check = (response, isLost) => {
    let again: GamutError | undefined;
    json<{ results: ResultJson[] }>(response, format).results.forEach((result, i) => {
      if (settled.has(i)) return;
      const error = result.outcome === "done" ? undefined : fromJson(result);
      if (error === undefined) settled.set(i, result);
      else if (!isRetryable(error)) settled.set(i, isLost ? afterLostAttempt(error) : error);
      else if (!(again instanceof UnknownOutcomeError)) again = error;
    });
    return again;
  };
  let failure: GamutError | undefined;
  try {
    await send();
  } catch (error) {
    if (settled.size === 0 || !(error instanceof GamutError || request.signal?.aborted))
      throw error;
    failure = asResult(error);
  }
  return Array.from({ length: count }, (_, i) => settled.get(i) ?? (failure as GamutError));
}
